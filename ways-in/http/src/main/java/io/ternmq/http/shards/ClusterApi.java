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
 * Has each shard of a cluster answer for all of them, and hand on what only the first one can do. What a shard asks another one is answered by that
 * one alone. Thread-safe.
 */
public final class ClusterApi {
    static final Parameter<String> BROKER = Parameter.text(
            ShardRequest.BROKER,
            "Only this shard of the cluster, by the name of its broker; all when it is not given.");

    private static final int HEAP_PART = 8;

    private final ClusterShards shards;
    /** Of all answers that are being made one; objects of them take several times as much as their text. */
    private final MemoryLimit memory = new MemoryLimit(
            Runtime.getRuntime().maxMemory() / HEAP_PART, Runtime.getRuntime().maxMemory() / HEAP_PART);

    private final Shards cluster;
    private final ClusterOperations rules;
    private final SendRouter sends;
    private final ShardReadings readings = new ShardReadings();

    /**
     * @param name of the cluster
     * @param shards where this server stands
     * @param tls of this server
     * @param pass by which shards know each other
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

    /** @return spreads what is sent over all shards */
    public SendRouter sends() {
        return sends;
    }

    /** @return what the other shards measure; waits for them */
    public List<Reading> otherReadings() {
        try (MemoryLimit.Share held = memory.newShare()) {
            return readings.read(cluster, held);
        }
    }

    /** @return the operations, those that are about the whole cluster answered for it */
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
                    "that of a shard; others send to " + Call.BASE + "/topics/TOPIC/messages"));
        }
        own.handler().accept(call);
    }

    /** Its own answer, but what it looks at is the whole cluster. */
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
                        at -> { // so that a refusal, of a user who is gone for example, is the result, too
                            ShardRequest request = ShardRequest.look(
                                    at, ShardPass.who(call.client().principal()), held);
                            return rules.ofLook(path).answer(cluster, request.with(query));
                        })
                .thenApply(ClusterResponse::json)
                .whenComplete((done, failure) -> held.close());
    }

    private void answer(Call call, Operation own, ClusterOperation rule) {
        if (call.request().headers().contains(ShardPass.HEADER)) {
            call.doNotNote(); // the shard that the caller has asked does
            own.handler().accept(call);
            return;
        }
        // The shards reject parameters that have no effect.
        own.parameters().forEach(call::get);
        String unusedBroker = call.get(BROKER);
        Class<?> bodyType = own.body();
        if (bodyType != null && call.bodyBytes().length > 0) {
            Object unusedBody = call.body(bodyType); // validates and meters what the rules parse again
        }
        MemoryLimit.Share held = memory.newShare();
        call.whenEnded(held::close);
        call.then(
                rule.answer(cluster, ShardRequest.of(call, held)),
                done -> call.answer(done.status(), done.type(), done.body()));
    }
}
