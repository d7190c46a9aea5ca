package io.ternmq.shard.participant;

import io.ternmq.log.CommitLog;
import io.ternmq.log.index.OffsetRanges;
import io.ternmq.log.index.Removal;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.state.ProducerTransactions;
import io.ternmq.shard.state.ShardState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Bounds the aborted offsets in memory. If there are too many, it removes the oldest of the queues that have the most
 * from the index, as compaction would. Shard thread only.
 */
public final class AbortedSweep {
    private static final long PAUSE_MS = 50;
    private static final int STEP_REMOVALS_MAX = 256;
    private static final int STEP_OFFSETS_MAX = 16 * Removal.OFFSETS_MAX;

    private final CommitLog log;
    private final ProducerTransactions transactions;
    private final IntPredicate admitsRemoval;
    private long nextStepMs;

    /** @param admitsRemoval called with the queue's number just before each removal */
    public AbortedSweep(CommitLog log, ShardState state, IntPredicate admitsRemoval) {
        this.log = log;
        this.transactions = state.producerTransactions();
        this.admitsRemoval = admitsRemoval;
    }

    /** Returns when the next step is due, in epoch milliseconds. */
    public long nextMs() {
        return excess() > 0 ? nextStepMs : Long.MAX_VALUE;
    }

    private int excess() {
        return transactions.abortedRangeCount() - ProducerTransactions.ABORTED_RANGES_MAX;
    }

    /** Submits the commands that are due, and returns their count. */
    public int decide(long nowMs, Consumer<Command> executor) {
        if (nowMs < nextMs()) {
            return 0;
        }
        nextStepMs = nowMs + PAUSE_MS;
        transactions.prune();
        if (excess() <= 0 || log.queues().hasPendingRemovals()) {
            return 0;
        }
        return store(choose(excess() + ProducerTransactions.ABORTED_RANGES_MAX / 4), executor);
    }

    private int store(List<Removal> removals, Consumer<Command> executor) {
        int count = 0;
        for (Removal removal : removals) {
            if (log.acceptsRemovals()
                    && log.hasSpace(2 * Decision.RECORDS_BYTES, true)
                    && admitsRemoval.test(removal.queueNo())) {
                executor.accept(new InternalCommand(decision -> decision.remove(removal)));
                count++;
            }
        }
        return count;
    }

    private List<Removal> choose(int rangeCount) {
        var queues = new ArrayList<>(transactions.aborted().entrySet());
        queues.sort(Comparator.comparingInt(queue -> -queue.getValue().count()));
        List<Removal> removals = new ArrayList<>();
        int rangesLeft = rangeCount;
        int offsetsLeft = STEP_OFFSETS_MAX;
        for (int i = 0; i < queues.size() && rangesLeft > 0; i++) {
            OffsetRanges aborted = queues.get(i).getValue();
            int taken = Math.min(rangesLeft, (aborted.count() + 1) / 2);
            rangesLeft -= taken;
            for (long from = 0; offsetsLeft > 0 && removals.size() < STEP_REMOVALS_MAX; ) {
                Removal removal = log.queues().removalOfAborted(queues.get(i).getKey(), from, aborted.end(taken - 1));
                if (removal == null) {
                    break;
                }
                removals.add(removal);
                offsetsLeft -= removal.offsets().cardinality();
                from = removal.firstOffset() + Removal.OFFSETS_MAX;
            }
        }
        return removals;
    }
}
