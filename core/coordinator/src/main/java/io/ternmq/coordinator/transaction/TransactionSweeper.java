package io.ternmq.coordinator.transaction;

import io.ternmq.coordinator.LeaderBarrier;
import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.protocol.send.TransactionalId;
import io.ternmq.protocol.send.TransactionalId.Open;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.command.Decision;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The coordinator's periodic work: timeouts, unfinished roll-forwards, orphans and the expiry of ids. Thread-safe. */
final class TransactionSweeper {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionSweeper.class);
    private static final long TIMEOUT_PERIOD_MS = 500;
    private static final long ORPHAN_PERIOD_MS = 5_000;
    private static final long EXPIRY_PERIOD_MS_MAX = 60_000;
    private static final int DELETIONS_PER_COMMAND = 32;

    /** Leaves room in the shard's mailbox for clients. */
    private static final int COMMANDS_MAX = 500;

    private final LocalShard shard;
    private final Node node;
    private final TransactionStore store;
    private final IdRetention retention;
    private final AtomicBoolean isWatching = new AtomicBoolean();
    private volatile boolean isStopped;

    TransactionSweeper(LocalShard shard, TransactionStore store, IdRetention retention) {
        this.shard = shard;
        this.node = shard.node();
        this.store = store;
        this.retention = retention;
    }

    void start() {
        store.setOpenListener(() -> watchTimeouts(TIMEOUT_PERIOD_MS));
        watchTimeouts(0);
        repeat(0, ORPHAN_PERIOD_MS, () -> all(node.router().shards().stream().map(this::abortOrphans)));
        long expiryPeriodMs = Math.min(EXPIRY_PERIOD_MS_MAX, retention.retentionMs());
        repeat(expiryPeriodMs, expiryPeriodMs, () -> store.read(false).thenCompose(this::expireIds));
    }

    void stop() {
        isStopped = true;
    }

    /** Checks the open transactions until there are none, so that an idle server has no such timer. */
    private void watchTimeouts(long delayMs) {
        if (isStopped || isWatching.getAndSet(true)) {
            return;
        }
        node.internalCaller().later(delayMs, () -> {
            if (isStopped) {
                return;
            }
            var _ = store.read(true).thenCompose(this::advance).whenComplete((done, failure) -> {
                if (failure != null) {
                    LOG.debug("A check of transactions failed, retrying in {} ms", TIMEOUT_PERIOD_MS, failure);
                }
                isWatching.set(false); // first, so that a transaction that opens now is seen here or by the listener
                if (failure != null || store.hasOpen()) {
                    watchTimeouts(TIMEOUT_PERIOD_MS);
                }
            });
        });
    }

    private void repeat(long delayMs, long periodMs, Supplier<CompletableFuture<Boolean>> work) {
        node.internalCaller().later(delayMs, () -> {
            if (!isStopped) {
                var _ = work.get().whenComplete((done, failure) -> {
                    if (failure != null) { // a shard that is unavailable reports that itself
                        LOG.debug("A check of transactions failed, retrying in {} ms", periodMs, failure);
                    }
                    repeat(periodMs, periodMs, work);
                });
            }
        });
    }

    private static CompletableFuture<Boolean> all(Stream<? extends CompletableFuture<?>> calls) {
        return CompletableFuture.allOf(calls.limit(COMMANDS_MAX).toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> true);
    }

    private CompletableFuture<Boolean> advance(Map<String, TransactionalId> open) {
        long nowMs = shard.timeMs();
        List<Map.Entry<String, TransactionalId>> ids = new ArrayList<>(open.entrySet());
        Collections.shuffle(ids); // those that wait for a failed shard must not starve the others
        return all(ids.stream()
                .filter(each -> each.getValue().isOverdue(nowMs)
                        || each.getValue().phase().isPrepared())
                .map(each -> store.change(each.getKey(), TransactionMachine::expire)
                        .thenAccept(state -> {
                            if (each.getValue().isOverdue(nowMs)
                                    && state.phase().isAbort()) {
                                LOG.info(
                                        "Aborted the transaction of '{}' after its timeout of {} ms",
                                        each.getKey(),
                                        state.timeoutMs());
                            }
                        })));
    }

    /** An orphan is open in a shard, but not at the coordinator, because its begin arrived after its end. */
    private CompletableFuture<Boolean> abortOrphans(ShardHandle participant) {
        Caller caller = node.internalCaller();
        return node.callAsync(
                        participant, caller, new ParticipantRequest.ListOpenInShard(shard.timeMs() - ORPHAN_PERIOD_MS))
                .thenCompose(open -> open.isEmpty()
                        ? CompletableFuture.completedFuture(open)
                        : FutureOutcome.write(shard, decision -> orphans(decision, open)))
                .thenCompose(orphans -> all(orphans.stream()
                        .map(orphan -> node.callAsync(
                                participant,
                                caller,
                                new ParticipantRequest.EndInShard(orphan, false, TransactionalId.NO_POSITION)))));
    }

    private List<ProducerTransaction> orphans(Decision decision, List<ProducerTransaction> candidates) {
        List<ProducerTransaction> orphans = new ArrayList<>();
        for (ProducerTransaction transaction : candidates) {
            TransactionalId state =
                    decision.state().table().get(TransactionalId.STORED.key(transaction.transactionalId()));
            Open open = state == null ? null : state.open();
            if (open == null || !open.transaction().equals(transaction)) {
                orphans.add(transaction);
            }
        }
        if (!orphans.isEmpty()) {
            LeaderBarrier.append(
                    shard, decision); // to a deposed leader, its successor's transactions look like orphans
        }
        return orphans;
    }

    private CompletableFuture<Boolean> expireIds(Map<String, TransactionalId> ids) {
        List<Map.Entry<String, TransactionalId>> idle =
                retention.expired(ids, shard.broker().shard()::retentionAgeMs);
        int due = idle.size();
        return all(IntStream.iterate(0, from -> from < due, from -> from + DELETIONS_PER_COMMAND)
                .mapToObj(from -> idle.subList(from, Math.min(due, from + DELETIONS_PER_COMMAND)))
                .map(part -> FutureOutcome.write(shard, decision -> deleteUnchanged(decision, part))));
    }

    private static boolean deleteUnchanged(Decision decision, List<Map.Entry<String, TransactionalId>> ids) {
        decision.requireSpace(Decision.RECORDS_BYTES);
        for (Map.Entry<String, TransactionalId> each : ids) {
            StateKey<TransactionalId> key = TransactionalId.STORED.key(each.getKey());
            if (each.getValue().equals(decision.state().table().get(key))) {
                decision.delete(key);
            }
        }
        return true;
    }
}
