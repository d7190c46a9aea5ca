package io.ternmq.coordinator.transaction;

import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.PerShard;
import io.ternmq.node.ShardRouter;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.send.TransactionalId;
import io.ternmq.shard.command.Decision;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reaches the transaction coordinator from any node. Thread-safe. Call each method on the caller's event loop; it passes
 * its result once on that loop, possibly before it returns. Other threads pass a {@link TransactionRequest} to {@link Node#callAsync}.
 */
public final class CoordinatedTransactions {

    private final ShardRouter router;

    public CoordinatedTransactions(Messaging messaging) {
        this.router = messaging.node().router();
    }

    /** Makes this node coordinate the transactions whenever it leads the metadata shard. */
    public static void register(Messaging messaging, TransactionLimits limits) {
        Node node = messaging.node();
        node.serve(
                new PerShard<>(shard -> new TransactionCoordinator(shard, messaging.topics(), limits)),
                TransactionRequest.class);
        node.register(ParticipantRequest.class, ReadProducers.class);
        node.onLead(CoordinatedTransactions::resume);
    }

    /** The coordinator starts with its first request. A shard with state from an earlier leader sends one. */
    private static void resume(LocalShard shard) {
        Node node = shard.node();
        var _ = FutureOutcome.read(
                        shard,
                        decision -> decision.state().table().count(TransactionalId.STORED) > 0
                                || !decision.state()
                                        .producerTransactions()
                                        .all()
                                        .isEmpty())
                .thenCompose(hasState -> hasState
                        ? node.callAsync(
                                        node.router().metadata(),
                                        node.internalCaller(),
                                        new TransactionRequest.DescribeIds(List.of()))
                                .thenApply(reply -> true)
                        : CompletableFuture.completedFuture(false))
                .whenComplete((isStarted, failure) -> {
                    if (failure != null
                            && shard.equals(node.router().shard(shard.number()).local())) {
                        node.internalCaller().later(Decision.RETRY_MS, () -> resume(shard));
                    }
                });
    }

    /** Returns a random id. No counter is stored, so a restore or a failover cannot hand out an id twice. */
    public static long newProducerId() {
        return UUID.randomUUID().getLeastSignificantBits() & Long.MAX_VALUE;
    }

    public static boolean mayView(Principal principal, String transactionalId) {
        return principal.mayViewTransactionalId(transactionalId);
    }

    public <T> void call(Caller caller, TransactionRequest<T> request, Consumer<TransactionReply<T>> result) {
        var _ = router.metadata()
                .call(
                        caller,
                        request,
                        Callback.of(result, rejection -> result.accept(TransactionReply.failed(rejection))));
    }

    public void readProducers(
            Caller caller, int shard, ReadProducers request, Callback<List<ReadProducers.ActiveProducer>> callback) {
        var _ = router.shard(shard).call(caller, request, callback);
    }
}
