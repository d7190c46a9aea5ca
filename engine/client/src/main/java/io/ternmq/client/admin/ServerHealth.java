package io.ternmq.client.admin;

import io.netty.buffer.ByteBufUtil;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.problem.HealthRules;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.engine.Futures;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.remoting.AdminCallRequest;
import io.ternmq.protocol.remoting.AdminCallResponse;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.runtime.message.Awaiting;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Asks a server for its health, and adds the brokers that this client cannot reach. A server without a list of
 * problems, such as RocketMQ, is judged by its brokers' runtime statistics. Thread-safe.
 */
record ServerHealth(NameServers nameServers, Brokers brokers, Connections connections, long timeoutMs) {
    /** The server is down only if no broker works, since the partitions of a working broker remain usable. */
    CompletableFuture<Health> check(long nowMs) {
        return brokers.find()
                .thenCompose(found -> Futures.results(found.entrySet().stream()
                        .map(broker -> status(broker.getKey(), connections.to(broker.getValue())))))
                .thenCompose(statuses -> statuses.stream().anyMatch(BrokerStatus::isTernMQ)
                        ? ownHealth(nowMs).thenApply(own -> health(own, statuses, nowMs))
                        : CompletableFuture.completedFuture(health(Optional.empty(), statuses, nowMs)));
    }

    /** @param problems what the statistics show, or why there are none */
    private record BrokerStatus(boolean isReachable, boolean isTernMQ, List<HealthProblem> problems) {}

    private static Health health(Optional<Health> own, List<BrokerStatus> statuses, long nowMs) {
        List<HealthProblem> seen = statuses.stream()
                .filter(status -> own.isEmpty() || !status.isReachable())
                .flatMap(status -> status.problems().stream())
                .map(problem -> problem.withSince(Instant.ofEpochMilli(nowMs)))
                .toList();
        return own.map(health -> HealthRules.adding(health, seen))
                .orElseGet(() -> HealthRules.health(seen, "", Math.max(1, statuses.size())));
    }

    /** Returns empty if the server is of an older version, which does not show its health to every client. */
    private CompletableFuture<Optional<Health>> ownHealth(long nowMs) {
        byte[] request = RecordCodec.encode(new AdminCallRequest("monitor.health", "", "", List.of()));
        return nameServers
                .request(
                        () -> new Call(RequestCode.TERN_ADMIN_CALL, "check the server's health", timeoutMs)
                                .body(request),
                        response -> response.code() == ResponseCode.SUCCESS
                                ? decode(ByteBufUtil.getBytes(response.body()), nowMs)
                                : Optional.<Health>empty())
                .exceptionally(
                        failure -> Optional.of(unknown(Awaiting.cause(failure).getMessage(), nowMs)));
    }

    private static Optional<Health> decode(byte[] bytes, long nowMs) {
        AdminCallResponse response = RecordCodec.decode(bytes, AdminCallResponse.class);
        AdminCallResponse.Rejection rejection = response.rejection();
        if (rejection == null) {
            return Optional.of(RecordCodec.decode(response.result(), Health.class));
        }
        return rejection.kind().equals(AdminException.Kind.FORBIDDEN.name())
                ? Optional.empty()
                : Optional.of(unknown(rejection.detail(), nowMs));
    }

    private static Health unknown(@Nullable String reason, long nowMs) {
        return HealthRules.health(List.of(ProblemKind.TASK_FAILED
                .at("health check", "the server has not reported its problems: " + reason)
                .withSince(Instant.ofEpochMilli(nowMs))));
    }

    private CompletableFuture<BrokerStatus> status(String name, ServerConnection broker) {
        return new Call(RequestCode.GET_BROKER_RUNTIME_INFO, "check the health of broker " + name, timeoutMs)
                .field("bname", name)
                .expect(
                        broker,
                        response ->
                                status(name, JsonObject.read(response.body()).object("table")))
                .exceptionally(failure -> new BrokerStatus(
                        false,
                        false,
                        List.of(ProblemKind.BROKER_UNREACHABLE.at(
                                name, String.valueOf(Awaiting.cause(failure).getMessage())))));
    }

    /** RocketMQ servers report fewer fields; a missing field counts as healthy. */
    private static BrokerStatus status(String name, JsonObject table) {
        List<HealthProblem> problems = new ArrayList<>();
        if (table.text("brokerActive", "true").equals("false")) {
            problems.add(ProblemKind.SHARD_STOPPED.at(name, "broker " + name + " has stopped"));
        }
        String readOnly = table.text("readOnlyReason", "");
        if (!readOnly.isEmpty()) {
            problems.add(ProblemKind.READ_ONLY.at(name, "broker " + name + " is read-only: " + readOnly));
        }
        if (table.text("diskFull", "false").equals("true")) {
            problems.add(ProblemKind.DISK_FULL.at(name, "broker " + name + ": disk full: sends are rejected"));
        }
        long corruptCount = Long.parseLong(table.text("logDamageCount", "0"));
        if (corruptCount > 0) {
            problems.add(ProblemKind.CORRUPTION.at(
                    name, "broker " + name + ": " + corruptCount + " corrupt regions in the log"));
        }
        return new BrokerStatus(true, table.text("product", "").equals("TernMQ"), problems);
    }
}
