package io.ternmq.shard.dedup;

import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.ProducersExpired;
import io.ternmq.shard.state.ProducerState;
import io.ternmq.shard.state.ShardState;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.collections.MutableBoolean;

/**
 * Bounds the state of producers whose transactions have ended, because Flink takes new ones for each checkpoint. Such a
 * producer has no batch to retry. {@link ProducersExpired} drops all state before a time, so the state that must stay is
 * renewed first. A crash or a failover may end this at any step. Shard thread only.
 */
final class ProducerEviction {

    private static final long CHECK_INTERVAL_MS = 1_000;
    private static final int RENEWALS_PER_STEP = 512;
    private static final long NONE = Long.MIN_VALUE;

    // Finished producers get these fractions of the shard's budget, and of the memory that producers could get.
    private static final int BUDGET_DIVISOR = 10;
    private static final int AVAILABLE_DIVISOR = 3;

    private final ShardState state;
    private final MemoryAccount memory;
    private long nextCheckMs;
    private long checkedBytes;
    private long cutMs = NONE;

    ProducerEviction(ShardState state, MemoryAccount memory) {
        this.state = state;
        this.memory = memory;
    }

    /**
     * Submits the commands that are due, and returns their count.
     *
     * @param idleBeforeMs the state of other producers is not renewed if they last wrote before this time
     */
    int decide(long nowMs, long idleBeforeMs, Consumer<Command> executor) {
        if (cutMs == NONE && nowMs >= nextCheckMs) {
            nextCheckMs = nowMs + CHECK_INTERVAL_MS;
            cutMs = chooseCut(nowMs);
        }
        if (cutMs == NONE) {
            return 0;
        }
        long renewedMs = Math.max(nowMs, cutMs);
        List<ProducerState> kept = state.producers()
                .idle(cutMs)
                .filter(producer ->
                        isOpen(producer) || (!producer.isTransactional() && producer.writtenMs() >= idleBeforeMs))
                .limit(RENEWALS_PER_STEP)
                .toList();
        for (ProducerState producer : kept) {
            if (!tryAppend(
                    producer.batches().stream()
                            .map(batch -> batch.at(renewedMs))
                            .toList(),
                    executor)) {
                cutMs = NONE;
                return 1;
            }
        }
        if (kept.isEmpty()) {
            var _ = tryAppend(List.of(new ProducersExpired(cutMs)), executor);
            cutMs = NONE;
        }
        return Math.max(1, kept.size());
    }

    /** Returns the time that halves the finished producers, or {@link #NONE} if they are within their limit. */
    private long chooseCut(long nowMs) {
        long allBytes = state.producers().heapBytes();
        if (allBytes == checkedBytes || allBytes <= bytesMax(allBytes)) {
            return NONE;
        }
        long bytes = finished(nowMs).mapToLong(state.producers()::heapBytes).sum();
        if (bytes <= bytesMax(bytes)) {
            // Spares the scans of a large table without transactions, for as long as it has no new producer.
            checkedBytes = state.producers().all().anyMatch(ProducerState::isTransactional) ? 0 : allBytes;
            return NONE;
        }
        long[] timesMs =
                finished(nowMs).mapToLong(ProducerState::renewedMs).sorted().toArray();
        return timesMs[timesMs.length / 2] + 1;
    }

    private Stream<ProducerState> finished(long nowMs) {
        return state.producers().idle(nowMs).filter(producer -> producer.isTransactional() && !isOpen(producer));
    }

    private long bytesMax(long usedBytes) {
        long availableBytes = Math.max(
                0, memory.availableBytes(MemoryUse.TRANSACTIONS) - ProducerSequences.spareBytes(state.producers()));
        return Math.min(
                memory.budget().shareBytes() / BUDGET_DIVISOR, (usedBytes + availableBytes) / AVAILABLE_DIVISOR);
    }

    private boolean isOpen(ProducerState producer) {
        return state.producerTransactions().get(producer.producerId()) != null;
    }

    private static boolean tryAppend(List<? extends ControlRecord> records, Consumer<Command> executor) {
        var isAppended = new MutableBoolean();
        executor.accept(new InternalCommand(decision -> {
            if (decision.hasSpace(Decision.RECORDS_BYTES)) {
                records.forEach(decision::append);
                isAppended.set(true);
            }
        }));
        return isAppended.get();
    }
}
