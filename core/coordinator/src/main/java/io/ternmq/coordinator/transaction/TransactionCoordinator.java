package io.ternmq.coordinator.transaction;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.coordinator.GroupError;
import io.ternmq.coordinator.QueueOffset;
import io.ternmq.coordinator.TopicRegex;
import io.ternmq.coordinator.transaction.ParticipantRequest.BeginInShard;
import io.ternmq.coordinator.transaction.TransactionStore.Step;
import io.ternmq.node.LocalShard;
import io.ternmq.node.messaging.PartitionDirectory;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.send.ProducerEpoch;
import io.ternmq.protocol.send.TransactionalId;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.state.Settings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the {@linkplain TransactionRequest requests}, for as long as this node leads the metadata shard. Call each
 * method on the client's event loop. Thread-safe.
 */
public final class TransactionCoordinator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionCoordinator.class);

    private final LocalShard shard;
    private final PartitionDirectory topics;
    private final TransactionLimits limits;
    private final RollForward rollForward;
    private final TransactionStore store;
    private final TransactionSweeper sweeper;

    TransactionCoordinator(LocalShard shard, PartitionDirectory topics, TransactionLimits limits) {
        this.shard = shard;
        this.topics = topics;
        this.limits = limits;
        this.rollForward = new RollForward(shard.node());
        var retention =
                new IdRetention(limits.idRetentionMs(), shard.memory().budget().sizeBytes(), Settings::countMax);
        this.store = new TransactionStore(shard, rollForward, retention);
        this.sweeper = new TransactionSweeper(shard, store, retention);
        sweeper.start();
    }

    private static void authorize(Client client, String id) {
        TransactionLimits.requireId(id);
        if (!client.principal().mayUseTransactionalId(id)) {
            throw new TransactionRejection(
                    TransactionError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                    "no right to use the transactional id '" + id + "'");
        }
    }

    CompletableFuture<ProducerEpoch> init(Client client, TransactionRequest.InitProducer request) {
        authorize(client, request.id());
        limits.requireTimeout(request.timeoutMs());
        String owner = client.owner().party().name();
        return change(client, request.id(), machine -> machine.init(request.own(), request.timeoutMs(), owner))
                .thenComposeAsync(
                        state -> state.phase().isAbort()
                                ? init(client, request)
                                : CompletableFuture.completedFuture(state.producer()),
                        loopOf(client));
    }

    static Executor loopOf(Client client) {
        LoopReplies loop = client.replies();
        return task -> loop.run(task::run);
    }

    /** Waits for the roll-forward too, so that the producer's next transaction need not back off. */
    CompletableFuture<TransactionalId> change(Client client, String id, Step step) {
        authorize(client, id);
        return store.change(client::submit, id, step, (decision, state) -> {})
                .thenCompose(state -> rollForward.await(id, state));
    }

    /**
     * Runs a step that records shards in the transaction, and then begins the transaction in them.
     *
     * @param offsets for each of those shards, the group's offsets to add there
     */
    CompletableFuture<Boolean> extend(
            Client client, String id, Step step, String group, Map<Integer, List<QueueOffset>> offsets) {
        authorize(client, id);
        List<QueueOffset> local = offsets.get(0);
        return store.change(client::submit, id, step, (decision, state) -> {
                    if (local != null) {
                        var _ = new BeginInShard(state.requireOpen().transaction(), group, local).decide(decision);
                    }
                })
                .thenCompose(state -> ParticipantRequest.callOthers(
                                shard.node(),
                                offsets.keySet(),
                                number -> new BeginInShard(
                                        state.requireOpen().transaction(),
                                        group,
                                        offsets.getOrDefault(number, List.of())))
                        .thenApply(done -> true));
    }

    CompletableFuture<List<GroupError>> addOffsets(Client client, TransactionRequest.AddOffsets request) {
        authorize(client, request.id());
        return new TransactionalOffsetCommit(this, shard, client, request).start(topics);
    }

    CompletableFuture<Boolean> abort(Client client, String id, long number) {
        Principal operator = client.principal();
        operator.requireOperator();
        TransactionLimits.requireId(id);
        return store.change(id, machine -> machine.abort(number))
                .thenCompose(state -> rollForward.await(id, state))
                .thenApply(state -> {
                    LOG.info("Aborted the transaction of '{}' at the request of {}", id, operator);
                    return true;
                });
    }

    CompletableFuture<Map<String, TransactionalId>> list(Client client, TransactionRequest.ListIds request) {
        Principal principal = client.principal();
        Predicate<String> matches = matcher(request.regex());
        return store.read(request.isOpenOnly())
                .thenApplyAsync(
                        stored -> {
                            Map<String, TransactionalId> found = visible(principal, stored);
                            found.entrySet()
                                    .removeIf(each -> (request.isOpenOnly()
                                                    && each.getValue().open() == null)
                                            || !matches.test(each.getKey()));
                            return found;
                        },
                        shard.node()::offload);
    }

    private static Predicate<String> matcher(String regex) {
        try {
            return regex.isEmpty() ? id -> true : TopicRegex.predicate(regex);
        } catch (IllegalArgumentException invalid) {
            throw new TransactionRejection(
                    TransactionError.INVALID_REGULAR_EXPRESSION, String.valueOf(invalid.getMessage()));
        }
    }

    CompletableFuture<Map<String, TransactionalId>> describe(Client client, List<String> ids) {
        Principal principal = client.principal();
        List<StateKey<TransactionalId>> keys =
                ids.stream().map(TransactionalId.STORED::key).toList();
        return store.read(decision -> keys).thenApply(stored -> visible(principal, stored));
    }

    private Map<String, TransactionalId> visible(Principal principal, Map<String, TransactionalId> stored) {
        Map<String, TransactionalId> found = new TreeMap<>();
        stored.forEach((id, state) -> {
            if (CoordinatedTransactions.mayView(principal, id)) {
                found.put(id, rollForward.current(id, state));
            }
        });
        return found;
    }

    @Override
    public void close() {
        sweeper.stop();
    }
}
