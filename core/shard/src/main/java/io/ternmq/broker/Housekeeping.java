package io.ternmq.broker;

import io.ternmq.broker.ShardSettings.Flush;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.InternalCommand;
import io.ternmq.broker.lease.Leases;
import io.ternmq.broker.state.PendingProgress;
import io.ternmq.log.CommitLog;
import java.util.function.Consumer;

/**
 * The shard's periodic tasks: persisting consumer offsets, retention, checkpoints and periodic fsync. Shard thread
 * only.
 */
final class Housekeeping {
    /** Offsets committed within this interval may be lost in a crash, which causes redelivery. */
    static final long PROGRESS_INTERVAL_MS = 1_000;
    /** On an idle shard, the pause that lets checkpoint slices be written before the next ones are produced. */
    private static final long CHECKPOINT_PAUSE_MS = 2;

    private final CommitLog log;
    private final PendingProgress progress;
    private final Leases leases;
    private final Trimming trimming;
    private final boolean lateForces;
    private final long forceIntervalMs;
    private long progressDueMs;
    private long forceDueMs;
    private long checkpointDueMs = Long.MAX_VALUE;
    /** The last offset record could not be written because the disk was full. */
    private boolean waitsForRoom;

    Housekeeping(ShardSettings settings, CommitLog log, PendingProgress progress, Leases leases, Trimming trimming) {
        this.log = log;
        this.progress = progress;
        this.leases = leases;
        this.trimming = trimming;
        this.lateForces = settings.flush() == Flush.ASYNC;
        this.forceIntervalMs = settings.flushIntervalMs();
    }

    /** Submits commands for the tasks that are due, and returns their count. */
    int decide(long nowMs, Consumer<Command> executor) {
        int count = 0;
        if (hasProgress() && (nowMs >= progressDueMs || (progress.isFull() && !waitsForRoom))) {
            progressDueMs = nowMs + PROGRESS_INTERVAL_MS;
            gatherProgress(executor);
            count++;
        }
        return count + trimming.decide(nowMs, executor);
    }

    /** Runs one step of the tasks that write no log record, and returns the amount of work done. */
    int work(long nowMs) {
        if (lateForces && nowMs >= forceDueMs) {
            forceDueMs = nowMs + forceIntervalMs;
            log.forceInBackground();
        }
        int count = log.workOnCheckpoint(nowMs);
        checkpointDueMs = log.isCheckpointing() ? nowMs + CHECKPOINT_PAUSE_MS : Long.MAX_VALUE;
        return count;
    }

    /** Returns when the next task is due, in epoch milliseconds. */
    long nextMs() {
        long nextMs = Math.min(trimming.nextMs(), checkpointDueMs);
        if (hasProgress()) {
            nextMs = Math.min(nextMs, progressDueMs);
        }
        if (lateForces && log.endPosition() > log.durablePosition()) {
            nextMs = Math.min(nextMs, forceDueMs);
        }
        return nextMs;
    }

    /** Persists pending consumer offsets and lease changes; deferred while the disk is full. */
    void gatherProgress(Consumer<Command> executor) {
        leases.note(executor);
        executor.accept(new InternalCommand(this::noteProgress));
    }

    private void noteProgress(Decision decision) {
        waitsForRoom = !decision.hasRoom(progress.recordBytes());
        if (!waitsForRoom) {
            progress.take().forEach(decision::append);
        }
    }

    private boolean hasProgress() {
        return !progress.isEmpty() || leases.isChanged();
    }
}
