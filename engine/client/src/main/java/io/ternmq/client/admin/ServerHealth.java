package io.ternmq.client.admin;

import io.ternmq.Health;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.engine.Futures;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.runtime.message.Awaiting;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Checks the health of all brokers. Thread-safe. */
record ServerHealth(Brokers brokers, Connections connections, long timeoutMs) {

    /**
     * Reports down if no broker works. If only some brokers work, reports degraded, since the partitions of the
     * working brokers remain usable.
     */
    CompletableFuture<Health> check() {
        return brokers.find()
                .thenCompose(found -> Futures.results(found.entrySet().stream()
                        .map(broker -> status(broker.getKey(), connections.to(broker.getValue())))))
                .thenApply(ServerHealth::health);
    }

    private record BrokerStatus(boolean works, List<String> reasons) {}

    private static Health health(List<BrokerStatus> statuses) {
        List<String> reasons =
                statuses.stream().flatMap(each -> each.reasons().stream()).toList();
        return statuses.stream().anyMatch(BrokerStatus::works)
                ? Health.degradedBy(reasons)
                : new Health(Health.Status.DOWN, reasons);
    }

    private CompletableFuture<BrokerStatus> status(String name, ServerConnection broker) {
        return new Call(RequestCode.GET_BROKER_RUNTIME_INFO, "check the health of broker " + name, timeoutMs)
                .field("bname", name)
                .expect(
                        broker,
                        response ->
                                status(name, JsonObject.read(response.body()).object("table")))
                .exceptionally(failure -> new BrokerStatus(
                        false, List.of(String.valueOf(Awaiting.cause(failure).getMessage()))));
    }

    /** RocketMQ servers report fewer fields; a missing field counts as healthy. */
    private static BrokerStatus status(String name, JsonObject table) {
        List<String> reasons = new ArrayList<>();
        boolean works = !table.text("brokerActive", "true").equals("false");
        if (!works) {
            reasons.add("broker " + name + " has stopped; restart the server to recover");
        }
        String readOnly = table.text("readOnlyReason", "");
        if (!readOnly.isEmpty()) {
            reasons.add("broker " + name + " is read-only: " + readOnly);
        }
        if (table.text("diskFull", "false").equals("true")) {
            reasons.add("broker " + name + ": disk full: sends are rejected until space is freed");
        }
        long corruptCount = Long.parseLong(table.text("logDamageCount", "0"));
        if (corruptCount > 0) {
            reasons.add("broker " + name + ": " + corruptCount
                    + " corrupt regions in the log; see the server log for their positions");
        }
        return new BrokerStatus(works, reasons);
    }
}
