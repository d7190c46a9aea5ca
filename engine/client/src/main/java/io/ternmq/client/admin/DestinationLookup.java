package io.ternmq.client.admin;

import io.ternmq.client.json.JsonObject;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.Futures;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Asks the brokers who they are, and whom they take this client for. Thread-safe. */
record DestinationLookup(Brokers brokers, Connections connections, long timeoutMs) {

    private static final String WHAT = "log in";

    /** See {@link io.ternmq.engine.Engine#destination}. It fails only if every broker does. */
    CompletableFuture<String> find() {
        return brokers.find().thenCompose(found -> {
            List<CompletableFuture<String>> asked = found.entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .map(broker -> new Call(RequestCode.GET_BROKER_RUNTIME_INFO, WHAT, timeoutMs)
                            .field("bname", broker.getKey())
                            .to(connections.to(broker.getValue()), DestinationLookup::read))
                    .toList();
            return Futures.results(asked.stream().map(each -> each.exceptionally(failure -> "")))
                    .thenCompose(answers -> asked.stream().allMatch(CompletableFuture::isCompletedExceptionally)
                            ? asked.get(0)
                            : CompletableFuture.completedFuture(answers.stream()
                                    .max(Comparator.naturalOrder())
                                    .orElse("")));
        });
    }

    /** Only the first shard knows the cluster's id. */
    private static String read(RemotingFrame response) {
        if (response.code() == ResponseCode.SUCCESS) {
            JsonObject table = JsonObject.read(response.body()).object("table");
            String cluster = table.text("clusterId", "");
            return cluster.isEmpty() ? "" : cluster + '/' + table.text("user", "");
        }
        // TernMQ answers every user. RocketMQ can accept a login and still forbid this request.
        boolean isOnlyForbidden = response.code() == ResponseCode.NO_PERMISSION
                && String.valueOf(response.remark()).contains("has no permission to access");
        if (isOnlyForbidden || response.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
            return "";
        }
        throw WireErrors.rejected(WHAT, response);
    }
}
