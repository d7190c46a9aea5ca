package io.ternmq.node.admin;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardIdentity;
import io.ternmq.node.ShardRouter;
import io.ternmq.node.admin.local.RecordSearch;
import io.ternmq.node.admin.local.ShardDiagnostics;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.schedule.ScheduleRequests;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Administration for the clients on one shard's port, such as RocketMQ's tools. Requests run on an admin thread; their
 * futures complete there, and fail with an {@link io.ternmq.admin.AdminException}. Thread-safe.
 */
public final class ShardPortAdmin {
    private static final Logger LOG = LoggerFactory.getLogger(ShardPortAdmin.class);

    /** The caller name that is written to the audit log if the server has no users. */
    private static final String ANONYMOUS = "remoting";

    private final NodeAdmin admin;
    private final AdminDispatcher dispatcher;
    private final AdminThreads threads;
    private final LocalShard shard;

    ShardPortAdmin(NodeAdmin admin, AdminDispatcher dispatcher, AdminThreads threads, LocalShard shard) {
        this.admin = admin;
        this.dispatcher = dispatcher;
        this.threads = threads;
        this.shard = shard;
    }

    public String brokerName() {
        return shard.identity().brokerName();
    }

    public boolean hasSeveralShards() {
        return shard.node().router().count() > 1;
    }

    /**
     * Returns where to change a topic or group that all shards share. RocketMQ's tools send such a change to one broker
     * or to each, and the response waits for all shards either way. The metadata shard does not wait while another has
     * no leader.
     */
    public AdminAreas definitions(ServerAdmin server) {
        ShardRouter router = shard.node().router();
        boolean reachesAll = shard.number() != 0
                || (hasSeveralShards()
                        && router.shards().stream().allMatch(each -> each.state() != ShardHandle.State.LEADERLESS));
        return reachesAll ? server : server.shard(brokerName());
    }

    /** Returns whether this is the user's secret. Only for a caller that may change the user. */
    public boolean hasSecret(String user, @Nullable String secret) {
        return shard.node().authentication().hasSecret(user, secret);
    }

    /**
     * Executes an encoded {@link ClientAdminCall}.
     *
     * @param memory is charged with the encoded response, which the caller must release
     * @throws RejectedException if the call is malformed
     */
    public CompletableFuture<byte[]> call(
            Principal principal, HostAddress from, byte[] encoded, MemoryLimit.Share memory) {
        ClientAdminCall call;
        try {
            call = ClientAdminCall.parse(encoded);
        } catch (IllegalArgumentException malformed) {
            throw new RejectedException(ErrorCode.ILLEGAL, String.valueOf(malformed.getMessage()));
        }
        return admin.submit(AdminLane.of(call.operation()), caller(principal, from, call.who()), server -> {
            // A small request may have a response of several megabytes, and the client might never read it, so
            // check the connection's memory first.
            if (!memory.hasCapacity()) {
                shard.memory().limits().hit(LimitKind.RESPONSE_MEMORY, principal.name());
                throw RejectedException.busy();
            }
            byte[] response = call.execute(server);
            memory.hold(response.length);
            return response;
        });
    }

    public <T> CompletableFuture<T> submit(Principal principal, HostAddress from, Function<ServerAdmin, T> request) {
        return admin.submit(caller(principal, from, ""), request);
    }

    public <T> CompletableFuture<T> search(Principal principal, Function<RecordSearch, T> request) {
        return threads.submit(() ->
                shard.adminExecutor().callAs(principal, service -> request.apply(new RecordSearch(shard, service))));
    }

    public <T> CompletableFuture<T> diagnose(Principal principal, Function<ShardDiagnostics, T> request) {
        return threads.submit(() -> shard.adminExecutor()
                .callAs(principal, service -> request.apply(new ShardDiagnostics(shard, service))));
    }

    /** Clients' health checks begin with these statistics, so a shard that hangs still returns its status. */
    public CompletableFuture<Map<String, String>> runtimeStats(Principal principal, long startedMs) {
        return admin.threads(AdminLane.MONITORING)
                .submit(() -> admin.problems()
                        .unlessStalled(
                                shard,
                                principal,
                                service -> new ShardDiagnostics(shard, service).runtimeStats(startedMs))
                        .orElseGet(() -> ShardDiagnostics.status(shard)));
    }

    /**
     * Runs a schedule request from the client library and returns the affected schedules, encoded. The library
     * represents a schedule as a string map.
     */
    public CompletableFuture<byte[]> schedules(
            Principal principal,
            HostAddress from,
            String action,
            String name,
            Map<String, String> fields,
            Function<List<Map<String, String>>, byte[]> encoder) {
        return submit(
                principal,
                from,
                server -> encoder.apply(ScheduleRequests.execute(server.schedules(), action, name, fields)));
    }

    /** Returns the shard's settings as a RocketMQ broker's properties file. */
    public String brokerConfig() {
        ShardIdentity identity = shard.identity();
        return "autoCreateSubscriptionGroup=" + identity.creation().groups() + "\n"
                + "autoCreateTopicEnable=" + identity.creation().topics() + "\n"
                + "brokerClusterName=" + identity.clusterName() + "\n"
                + "brokerIP1=" + identity.address() + "\n"
                + "brokerId=0\n"
                + "brokerName=" + identity.brokerName() + "\n"
                + "listenPort=" + identity.storeHost().port() + "\n";
    }

    /**
     * Audits an operation that the protocol adapter itself has relayed to a client, then runs {@code next} on any
     * thread.
     *
     * @param rejection the reason why it failed; null if it was done
     */
    public void audit(
            Principal principal, HostAddress from, AdminCall call, @Nullable String rejection, Runnable next) {
        var entry = AuditRequest.of(
                call,
                Objects.requireNonNull(call.operation().audited()),
                caller(principal, from, ""),
                null,
                rejection == null ? "done" : "refused: " + rejection);
        var _ = threads.submit(() -> dispatcher.audit(entry)).whenComplete((stored, failure) -> {
            if (failure != null) {
                LOG.warn("Failed to write the audit entry {}: {}", entry, failure.toString());
            }
            next.run();
        });
    }

    private static AdminCaller caller(Principal principal, HostAddress from, String who) {
        return new AdminCaller(
                principal, from, !principal.name().isEmpty() ? principal.name() : who.isEmpty() ? ANONYMOUS : who);
    }
}
