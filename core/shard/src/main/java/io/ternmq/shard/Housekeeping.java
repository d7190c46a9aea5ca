package io.ternmq.shard;

import io.ternmq.log.CommitLog;
import io.ternmq.shard.ShardSettings.Flush;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.dedup.ProducerExpiry;
import io.ternmq.shard.lease.Leases;
import io.ternmq.shard.participant.AbortedSweep;
import io.ternmq.shard.state.PendingProgress;
import io.ternmq.shard.upgrade.Upgrade;
import java.util.function.Consumer;

/**
 * The shard's periodic tasks: persisting consumer offsets, retention, checkpoints and periodic fsync. Shard thread
 * only.
 */
final class Housekeeping {
    /** Offsets committed within this interval may be lost in a crash, which causes redelivery. */
    static final long PROGRESS_INTERVAL_MS = 1_000;
    /**
     * How long an idle shard pauses between checkpoint steps, so that the parts of the state already serialized can be
     * written before more are produced.
     */
    private static final long CHECKPOINT_PAUSE_MS = 2;

    private final CommitLog log;
    private final ProducerExpiry producerExpiry;
    private final PendingProgress progress;
    private final Leases leases;
    private final RetentionTask retentionTask;
    private final DeletionSweep deletionSweep;
    private final AbortedSweep abortedSweep;
    private final Upgrade upgrade;
    private final boolean periodicFsync;
    private final long fsyncIntervalMs;
    private long progressDueMs;
    private long fsyncDueMs;

    private long checkpointDueMs = Long.MAX_VALUE;
    /** Whether the last write of consumer offsets failed because the disk was full. */
    private boolean waitsForSpace;

    private boolean hasMoreToFlush;

    Housekeeping(
            ShardSettings settings,
            CommitLog log,
            ProducerExpiry producerExpiry,
            PendingProgress progress,
            Leases leases,
            RetentionTask retentionTask,
            DeletionSweep deletionSweep,
            AbortedSweep abortedSweep,
            Upgrade upgrade) {
        this.abortedSweep = abortedSweep;
        this.upgrade = upgrade;
        this.log = log;
        this.producerExpiry = producerExpiry;
        this.progress = progress;
        this.leases = leases;
        this.retentionTask = retentionTask;
        this.deletionSweep = deletionSweep;
        this.periodicFsync = settings.flush() == Flush.ASYNC;
        this.fsyncIntervalMs = settings.flushIntervalMs();
    }

    /** Submits commands for the tasks that are due, and returns their count. */
    int decide(long nowMs, Consumer<Command> executor) {
        int count = 0;
        boolean isDue = progress.takeFlushRequest() || nowMs >= progressDueMs;
        if (hasProgress() && (isDue || (progress.isFull() && !waitsForSpace))) {
            progressDueMs = nowMs + PROGRESS_INTERVAL_MS;
            flushProgress(executor);
            count++;
        }
        count += upgrade.decide(nowMs, executor) + producerExpiry.decide(nowMs, executor);
        count += abortedSweep.decide(nowMs, executor);
        return count + deletionSweep.decide(nowMs, executor) + retentionTask.decide(nowMs, executor);
    }

    /** Runs one step of the tasks that write no log record, and returns the amount of work done. */
    int work(long nowMs) {
        if (periodicFsync && nowMs >= fsyncDueMs) {
            fsyncDueMs = nowMs + fsyncIntervalMs;
            log.fsyncInBackground();
        }
        int count = log.workOnCheckpoint(nowMs);
        checkpointDueMs = log.isCheckpointing() ? nowMs + CHECKPOINT_PAUSE_MS : Long.MAX_VALUE;
        return count;
    }

    /** Returns when the next task is due, in epoch milliseconds. */
    long nextMs() {
        long nextMs = Math.min(Math.min(retentionTask.nextMs(), deletionSweep.nextMs()), checkpointDueMs);
        if (hasProgress()) {
            nextMs = Math.min(nextMs, progressDueMs);
        }
        if (periodicFsync && log.endPosition() > log.durablePosition()) {
            nextMs = Math.min(nextMs, fsyncDueMs);
        }
        return Math.min(nextMs, Math.min(upgrade.nextMs(), abortedSweep.nextMs()));
    }

    /** Persists pending consumer offsets and lease changes; deferred while the disk is full. */
    void flushProgress(Consumer<Command> executor) {
        leases.persist(executor);
        do {
            hasMoreToFlush = false;
            executor.accept(new InternalCommand(this::appendProgress));
        } while (hasMoreToFlush);
    }

    private void appendProgress(Decision decision) {
        waitsForSpace = !decision.hasSpace(progress.recordBytes());
        if (!waitsForSpace) {
            progress.drain().forEach(decision::append);
            hasMoreToFlush = !progress.isEmpty();
        }
    }

    private boolean hasProgress() {
        return !progress.isEmpty() || leases.isChanged();
    }
}
