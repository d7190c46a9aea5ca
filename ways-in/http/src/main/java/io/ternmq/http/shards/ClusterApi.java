package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.alert.rule.Reading;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.http.call.Call;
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
    static final Parameter<String> BROKER = Parameter.text(
            ShardRequest.BROKER,
            "Only the shard with this broker name; all shards by default.");

    private static final int HEAP_PART = 8;

    private final ClusterShards shards;
    /** Limits the shard responses being merged; parsed, they take several times their text size. */
    private final MemoryLimit memory = new MemoryLimit(
            Runtime.getRuntime().maxMemory() / HEAP_PART, Runtime.getRuntime().maxMemory() / HEAP_PART);

    private final Shards cluster;
    private final ClusterOperations rules;
    private final SendRouter sends;
    private final ShardReadings readings = new ShardReadings();

    /**
     * @param name the cluster name
     * @param tls this server's TLS configuration
     * @param pass authenticates requests between shards
     */
    public ClusterApi(String name, ClusterShards shards, Vertx vertx, ServerTls tls, ShardPass pass, Broker broker) {
        this.shards = shards;
        this.cluster = new Shards(
                shards.all().get(),
                shards.number(),
                new ShardClient(vertx, tls, pass, broker::timeMs),
                broker,
                broker.readers()::runAside);
        this.rules = new ClusterOperations(name, broker::timeMs);
        this.sends = new ShardSendRouter(cluster, memory);
    }

    /** Returns the router that spreads sends over all shards. */
    public SendRouter sends() {
        return sends;
    }

    /** Returns the other shards' alert samples; blocks until they respond. */
    public List<Reading> otherReadings() {
        try (MemoryLimit.Share held = memory.newShare()) {
            return readings.read(cluster, held);
        }
    }

    /** Returns the operations, with the cluster-wide ones wrapped to cover all shards. */
    public List<Operation> over(List<Operation> operations) {
        return operations.stream().map(this::over).toList();
    }

    private Operation over(Operation own) {
        List<Parameter<?>> parameters = new ArrayList<>(own.parameters());
        parameters.add(BROKER);
        if (ClusterOperations.isSend(own)) {
            return own.with(parameters, own.handler());
        }
        if (own.path().equals(ShardSendResource.PATH)) {
            return own.with(own.parameters(), call -> answerShard(call, own));
        }
        if (!shards.isFirst() && ClusterOperations.isOfTheFirst(own)) {
            return own.with(own.parameters(), call -> answer(call, own, ClusterOperations::first));
        }
        ClusterOperation rule = rules.of(own);
        if (rule == null) {
            return ClusterOperations.looksAgain(own) ? looking(own) : own;
        }
        return own.with(
                parameters,
                call -> answer(call, own, (cluster, request) -> {
                    String named = request.get(ShardRequest.BROKER);
                    return named == null
                            ? rule.answer(cluster, request)
                            : cluster.one(cluster.find(named), request.with(ShardRequest.BROKER, ""))
                                    .thenApply(ClusterResponse::of);
                }));
    }

    private static void answerShard(Call call, Operation own) {
        if (!call.request().headers().contains(ShardPass.HEADER)) {
            throw new ProblemException(Problem.wrongValue(
                    ShardPass.HEADER,
                    "missing",
                    "a shard's token; clients send to " + Call.BASE + "/topics/TOPIC/messages"));
        }
        own.handler().accept(call);
    }

    /** Wraps an operation that runs locally but reads from the whole cluster. */
    private Operation looking(Operation own) {
        return own.with(own.parameters(), call -> {
            if (!call.request().headers().contains(ShardPass.HEADER)) {
                call.readsFrom((path, name, query) -> look(call, Call.BASE + path, name, query));
            }
            own.handler().accept(call);
        });
    }

    private CompletableFuture<ObjectNode> look(Call call, String path, String name, Map<String, String> query) {
        MemoryLimit.Share held = memory.newShare();
        return CompletableFuture.completedFuture(path.replaceAll("\\{\\w+}", ShardRequest.escaped(name)))
                .thenCompose(
                        at -> { // inside the future, so that a rejection (of a deleted user, for example) fails it too
                            ShardRequest request = ShardRequest.look(
                                    at, ShardPass.who(call.client().principal()), held);
                            return rules.ofLook(path).answer(cluster, request.with(query));
                        })
                .thenApply(ClusterResponse::json)
                .whenComplete((done, failure) -> held.close());
    }

    private void answer(Call call, Operation own, ClusterOperation rule) {
        if (call.request().headers().contains(ShardPass.HEADER)) {
            call.doNotNote(); // the shard that received the client's request audits it
            own.handler().accept(call);
            return;
        }
        // The shards reject parameters that have no effect.
        own.parameters().forEach(call::get);
        String unusedBroker = call.get(BROKER);
        Class<?> bodyType = own.body();
        if (bodyType != null && call.bodyBytes().length > 0) {
            Object unusedBody = call.body(bodyType); // validates and meters the body, which the strategies parse again
        }
        MemoryLimit.Share held = memory.newShare();
        call.whenEnded(held::close);
        call.then(
                rule.answer(cluster, ShardRequest.of(call, held)),
                done -> call.answer(done.status(), done.type(), done.body()));
    }
}
