package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.admin.Reading;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.messaging.SendRouter;
import io.ternmq.http.messaging.ShardSendResource;
import io.ternmq.tls.ServerTls;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Lets every shard respond for the whole cluster, and forward what only the metadata shard can do. A request from
 * another shard is always handled locally. Thread-safe.
 */
public final class ClusterApi {
    static final Parameter<String> BROKER =
            Parameter.text(ShardRequest.BROKER, "Only the shard with this broker name; all shards by default.");

    private static final int HEAP_PART = 8;

    private final ClusterShards shards;
    /** Limits the shard responses being merged; parsed, they take several times their text size. */
    private final MemoryLimit memory = new MemoryLimit(
            Runtime.getRuntime().maxMemory() / HEAP_PART, Runtime.getRuntime().maxMemory() / HEAP_PART);

    private final Shards cluster;
    private final ClusterOperations strategies;
    private final SendRouter sends;
    private final ShardReadings readings = new ShardReadings();

    /**
     * @param name the cluster name
     * @param tls this server's TLS configuration
     * @param pass authenticates requests between shards
     */
    public ClusterApi(String name, ClusterShards shards, Vertx vertx, ServerTls tls, ShardToken pass, Broker broker) {
        this.shards = shards;
        this.cluster = new Shards(
                shards.all().get(),
                shards.number(),
                new ShardClient(vertx, tls, pass, broker::timeMs),
                broker,
                broker.readers()::offload);
        this.strategies = new ClusterOperations(name, broker::timeMs);
        this.sends = new ShardSendRouter(cluster, memory);
    }

    /** Returns the router that spreads sends over all shards. */
    public SendRouter sends() {
        return sends;
    }

    /** Returns the other shards' alert samples; blocks until they respond. */
    public List<Reading> peerReadings() {
        try (MemoryLimit.Share held = memory.newShare()) {
            return readings.read(cluster, held);
        }
    }

    /** Returns the operations, with the cluster-wide ones wrapped to cover all shards. */
    public List<Operation> wrap(List<Operation> operations) {
        return operations.stream().map(this::wrap).toList();
    }

    private Operation wrap(Operation local) {
        List<Parameter<?>> parameters = new ArrayList<>(local.parameters());
        parameters.add(BROKER);
        if (ClusterOperations.isSend(local)) {
            return local.with(parameters, local.handler());
        }
        if (local.path().equals(ShardSendResource.PATH)) {
            return local.with(local.parameters(), httpCall -> handleShardSend(httpCall, local));
        }
        if (!shards.isMetadataShard() && ClusterOperations.isMetadataOperation(local)) {
            return local.with(
                    local.parameters(), httpCall -> handle(httpCall, local, ClusterOperations::forwardToMetadataShard));
        }
        ClusterOperation strategy = strategies.of(local);
        if (strategy == null) {
            return ClusterOperations.isStreaming(local) ? withClusterReader(local) : local;
        }
        return local.with(
                parameters,
                httpCall -> handle(httpCall, local, (cluster, request) -> {
                    String named = request.get(ShardRequest.BROKER);
                    return named == null
                            ? strategy.execute(cluster, request)
                            : cluster.request(cluster.find(named), request.with(ShardRequest.BROKER, ""))
                                    .thenApply(ClusterResponse::of);
                }));
    }

    private static void handleShardSend(HttpCall httpCall, Operation local) {
        if (!httpCall.request().headers().contains(ShardToken.HEADER)) {
            throw new ProblemException(Problem.invalidValue(
                    ShardToken.HEADER,
                    "missing",
                    "a shard's token; clients send to " + HttpCall.BASE + "/topics/TOPIC/messages"));
        }
        local.handler().accept(httpCall);
    }

    /** Wraps an operation that runs locally but reads from the whole cluster. */
    private Operation withClusterReader(Operation local) {
        return local.with(local.parameters(), httpCall -> {
            if (!httpCall.request().headers().contains(ShardToken.HEADER)) {
                httpCall.setClusterReader((path, name, query) -> read(httpCall, HttpCall.BASE + path, name, query));
            }
            local.handler().accept(httpCall);
        });
    }

    private CompletableFuture<ObjectNode> read(HttpCall httpCall, String path, String name, Map<String, String> query) {
        MemoryLimit.Share held = memory.newShare();
        return CompletableFuture.completedFuture(path.replaceAll("\\{\\w+}", ShardRequest.escaped(name)))
                .thenCompose(
                        at -> { // inside the future, so that a rejection (of a deleted user, for example) fails it too
                            ShardRequest request = ShardRequest.newGet(
                                    at,
                                    ShardToken.encodeCaller(httpCall.client().principal()),
                                    held);
                            return strategies.forRead(path).execute(cluster, request.with(query));
                        })
                .thenApply(ClusterResponse::json)
                .whenComplete((done, failure) -> held.close());
    }

    private void handle(HttpCall httpCall, Operation local, ClusterOperation strategy) {
        if (httpCall.request().headers().contains(ShardToken.HEADER)) {
            httpCall.skipAudit(); // the shard that received the client's request audits it
            local.handler().accept(httpCall);
            return;
        }
        // The shards reject parameters that have no effect.
        local.parameters().forEach(httpCall::get);
        String unusedBroker = httpCall.get(BROKER);
        Class<?> bodyType = local.body();
        if (bodyType != null && httpCall.bodyBytes().length > 0) {
            Object unusedBody =
                    httpCall.body(bodyType); // validates and meters the body, which the strategies parse again
        }
        MemoryLimit.Share held = memory.newShare();
        httpCall.onEnd(held::close);
        httpCall.then(
                strategy.execute(cluster, ShardRequest.of(httpCall, held)),
                done -> httpCall.respond(done.status(), done.type(), done.body()));
    }
}
