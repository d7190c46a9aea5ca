package io.ternmq.shard.compaction;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.Removal;
import io.ternmq.protocol.attribute.CompactionSettings;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Examines queues one after the other, and compacts those that are due. {@link #work} runs on the log's background
 * thread, and the shard thread stores the results.
 */
final class CleanerRound {
    private static final int RESULTS_MAX = 32;
    private static final int ENTRIES_PER_STEP = 4_096;

    private final CommitLog log;
    private final Queue<DirtyRange> ranges;
    private final LongUnaryOperator ageMs;
    private final int bytesMax;
    private final IndexEntries entries = new IndexEntries(ENTRIES_PER_STEP);
    private final Queue<Result> results = new ArrayBlockingQueue<>(RESULTS_MAX);
    private boolean isExtended;
    private @Nullable CleanerPass pass;
    private volatile boolean isExamined;

    /** What is to be stored. */
    sealed interface Result {
        DirtyRange range();
    }

    record Removed(DirtyRange range, Removal removal) implements Result {}

    record Passed(DirtyRange range, LongFunction<CleanerCheckpoint> checkpoint, boolean isPartial) implements Result {}

    /** @param ageMs maps a store time to its age at the start of the round */
    CleanerRound(CommitLog log, Queue<DirtyRange> ranges, LongUnaryOperator ageMs, int bytesMax) {
        this.log = log;
        this.ranges = ranges;
        this.ageMs = ageMs;
        this.bytesMax = bytesMax;
    }

    @Nullable
    Result poll() {
        return results.poll();
    }

    boolean isDone() {
        return isExamined && results.isEmpty();
    }

    /** Runs one step, and returns whether it could. */
    boolean work(ReadScratch scratch) {
        DirtyRange range = ranges.peek();
        isExamined = range == null;
        if (range == null || results.size() == RESULTS_MAX) {
            return false;
        }
        if (range.isCancelled() || !workOn(range, scratch)) {
            ranges.remove();
            isExtended = false;
            pass = null;
        }
        return true;
    }

    /** Returns whether the queue needs another step. */
    private boolean workOn(DirtyRange range, ReadScratch scratch) {
        CleanerPass current = pass;
        if (current != null) {
            if (!current.work(scratch, removal -> results.add(new Removed(range, removal)))) {
                results.add(new Passed(range, current.checkpoint(), current.isPartial()));
                return false;
            }
        } else if (!isExtended) {
            range.extend(log, isOld(range.settings), scratch);
            isExtended = true;
        } else if (range.count(log.queues(), entries)) {
            if (!range.isDue(log.queues(), ageMs)) {
                return false;
            }
            pass = new CleanerPass(log, range, isOld(range.settings), range.areTombstonesDue(ageMs), bytesMax);
        }
        return true;
    }

    private LongPredicate isOld(CompactionSettings settings) {
        long lagMs = Math.max(
                settings.minLagMs(),
                Math.min(settings.activeMs(), log.retention().ageMs()));
        return storedMs -> ageMs.applyAsLong(storedMs) >= lagMs;
    }
}
