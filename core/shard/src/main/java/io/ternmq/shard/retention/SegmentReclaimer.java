package io.ternmq.shard.retention;

import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.compaction.Compaction;
import java.util.function.Consumer;

/**
 * Returns the disk space of deleted messages. The {@link SegmentCleaner} can free any segment. Until a topic or an
 * obstacle needs that, expired segments are simply trimmed. Shard thread only.
 */
public final class SegmentReclaimer {
    private final SegmentCleaner cleaner;
    private final FullDiskRoll roll;
    private final TrimByAge byAge;
    private final PrefixTrim trim;
    private final Expiry expiry;
    private final Compaction compaction;
    private boolean isPerTopic;

    public SegmentReclaimer(
            SegmentCleaner cleaner,
            FullDiskRoll roll,
            TrimByAge byAge,
            PrefixTrim trim,
            Expiry expiry,
            Compaction compaction) {
        this.cleaner = cleaner;
        this.roll = roll;
        this.byAge = byAge;
        this.trim = trim;
        this.expiry = expiry;
        this.compaction = compaction;
    }

    /** Submits the commands of one step, and returns when the next is due, in epoch milliseconds. */
    public long step(long nowMs, Consumer<Command> executor) {
        long nextMs = free(nowMs, executor);
        return isBusy() ? nextMs : Math.min(nextMs, roll.step(cleaner.deadBytes(), nowMs, executor));
    }

    private long free(long nowMs, Consumer<Command> executor) {
        if (isPerTopic) {
            return cleaner.step(nowMs, executor);
        }
        if (!trim.isBusy() && byAge.plan(trim, nowMs) != TrimByAge.Obstacle.NONE) {
            expiry.activateNow(executor);
        }
        return nowMs + (trim.isBusy() ? trim.step(executor) : PrefixTrim.INTERVAL_MS);
    }

    /** Returns whether a part of the log has been chosen, and is not freed yet. */
    public boolean isBusy() {
        return trim.isBusy() || cleaner.isBusy();
    }

    /** Returns whether the shard's next round must be a {@link #step} and nothing else. */
    public boolean needsWholeRound() {
        return cleaner.needsWholeRound();
    }

    /**
     * Call when a retention setting has changed. A planned trim is abandoned, because it might delete data that must now
     * be kept.
     *
     * @param isNowPerTopic whether {@link Expiry} is active
     */
    public void restart(boolean isNowPerTopic) {
        isPerTopic = isNowPerTopic;
        trim.cancel();
        if (!isPerTopic) {
            cleaner.stop();
        }
        if (!cleaner.isBusy()) { // it frees only what stored offsets have deleted, whatever the settings
            compaction.cancel();
        }
    }

    /** Call when {@link Expiry} has stored its results. */
    public void onSurveyed() {
        cleaner.onSurveyed();
    }

    /** Call in the command that removes messages of a compacted topic. */
    public void onRemoval(Decision decision, String topic) {
        cleaner.onRemoval(decision, topic);
    }

    /** Estimates what could be freed. Thread-safe. */
    public long deadBytes() {
        return cleaner.deadBytes();
    }
}
