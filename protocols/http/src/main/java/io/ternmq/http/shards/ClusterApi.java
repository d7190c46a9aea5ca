package io.ternmq.http.shards;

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

/**
 * Lets every shard respond for the whole cluster, and forward what only the metadata shard can do. A request from
 * another shard is always handled locally. Thread-safe.
 */
public final class ClusterApi {

    private static final int HEAP_PART = 8;

    /** Limits the shard responses being merged; parsed, they take several times their text size. */
    private final MemoryLimit memory = new MemoryLimit(
            Runtime.getRuntime().maxMemory() / HEAP_PART, Runtime.getRuntime().maxMemory() / HEAP_PART);

    private final Shards cluster;
    private final RoundRobinReceiver receiver;
    private final SendRouter sends;

    /**
     *
     * @param tls this server's TLS configuration
     * @param pass authenticates requests between shards
     */
    public ClusterApi(ClusterShards shards, Vertx vertx, ServerTls tls, ShardToken pass, Broker broker) {

        this.cluster = new Shards(
                shards.all().get(),
                shards.number(),
                new ShardClient(vertx, tls, pass, broker::timeMs),
                broker,
                broker.readers()::offload);
        this.receiver = new RoundRobinReceiver(broker::timeMs);
        this.sends = new ShardSendRouter(cluster, memory);
    }

    /** Returns the router that spreads sends over all shards. */
    public SendRouter sends() {
        return sends;
    }

    /** Returns the operations, with the cluster-wide ones wrapped to cover all shards. */
    public List<Operation> wrap(List<Operation> operations) {
        return operations.stream().map(this::wrap).toList();
    }

    private Operation wrap(Operation local) {
        List<Parameter<?>> parameters = new ArrayList<>(local.parameters());
        parameters.add(HttpCall.BROKER);
        if (local.method().name().equals("POST") && local.path().matches(".*/messages(/batch)?|/pub")) {
            return local.with(parameters, local.handler());
        }
        if (local.path().equals(ShardSendResource.PATH)) {
            return local.with(local.parameters(), httpCall -> handleShardSend(httpCall, local));
        }
        if (!local.group().equals("leases") && !local.path().endsWith("/take")) {
            return local;
        }
        ClusterOperation strategy = local.group().equals("leases") ? RoundRobinReceiver::settle : receiver::receive;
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

    private void handle(HttpCall httpCall, Operation local, ClusterOperation strategy) {
        if (httpCall.request().headers().contains(ShardToken.HEADER)) {

            local.handler().accept(httpCall);
            return;
        }
        // The shards reject parameters that have no effect.
        local.parameters().forEach(httpCall::get);
        String unusedBroker = httpCall.get(HttpCall.BROKER);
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
