package io.ternmq.shard;

import io.ternmq.log.CommitLog;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.copy.Relocator;
import io.ternmq.shard.delay.DelayedDelivery;
import io.ternmq.shard.record.LogTrimmed;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.timer.TimedDelivery;
import java.util.List;
import java.util.function.Consumer;

/**
 * Enforces retention by advancing the start of the log, without losing data that is still needed.
 *
 * <p>Messages waiting in a delay level keep their part of the log from being deleted until they are delivered, which
 * takes at most two hours. Timers, pending half messages and the latest message per key of compacted topics are first
 * copied to the end of the log, in small steps. Old data is deleted only after all copies are durable. Shard thread
 * only.
 */
final class RetentionTask {
    private static final long INTERVAL_MS = 10_000;
    /** Pause between steps, and while waiting for the copies to become durable. */
    private static final long PAUSE_MS = 10;

    /**
     * The free space required to write the record that trims the log. It is small because trimming is what frees
     * space. All other records leave more than this free.
     */
    private static final long RECORD_BYTES = 1_024;

    private static final long NONE = -1;

    private final CommitLog log;
    private final ShardState state;
    private final ClockJumps clockJumps;
    private final DelayedDelivery delayed;
    private final TimedDelivery timed;
    private final Compaction compaction;
    private final List<Relocator> relocators;
    private final ShardListener listener;
    private boolean paused;
    private boolean failed;
    private long nextMs;
    private long target = NONE;
    /**
     * The end of the log at the moment when all pending data before {@code target} had been delivered or copied;
     * {@link #NONE} until then.
     */
    private long clearedPosition = NONE;

    RetentionTask(
            CommitLog log,
            ShardState state,
            ClockJumps clockJumps,
            DelayedDelivery delayed,
            TimedDelivery timed,
            Compaction compaction,
            List<Relocator> relocators,
            ShardListener listener,
            long nowMs) {
        this.log = log;
        this.state = state;
        this.clockJumps = clockJumps;
        this.delayed = delayed;
        this.timed = timed;
        this.compaction = compaction;
        this.relocators = relocators;
        this.listener = listener;
        this.nextMs = nowMs + INTERVAL_MS;
    }

    /** Returns when the next step is due, in epoch milliseconds. */
    long nextMs() {
        return nextMs;
    }

    /** Submits commands for the steps that are due, and returns their count. */
    int decide(long nowMs, Consumer<Command> executor) {
        if (nowMs < nextMs) {
            return 0;
        }
        if (target == NONE && (RetentionHold.isActive(state, log, nowMs) || !chooseTarget(nowMs))) {
            nextMs = nowMs + INTERVAL_MS;
            return 0;
        }
        return advance(nowMs, executor);
    }

    private boolean chooseTarget(long nowMs) {
        long wanted = log.retentionPosition(timeMs -> clockJumps.ageMs(timeMs, nowMs), delayed.firstWaitingPosition());
        if (wanted <= log.startPosition()) {
            return false;
        }
        long position = compaction.scannedPosition(log.startPosition(), wanted);
        if (position <= log.startPosition()) {
            return false;
        }
        if (!timed.isWorthRelocating(log.startPosition(), position)) {
            if (!paused) {
                paused = true;
                listener.retentionPaused(position - log.startPosition());
            }
            return false;
        }
        paused = false;
        target = position;
        clearedPosition = NONE;
        return true;
    }

    private int advance(long nowMs, Consumer<Command> executor) {
        if (clearedPosition == NONE) {
            failed = false;
            for (Relocator relocator : relocators) {
                if (!relocator.relocate(target, command -> executeCopy(command, executor))) {
                    nextMs = nowMs + (failed ? Decision.RETRY_MS : PAUSE_MS);
                    return 1;
                }
            }
            clearedPosition = log.endPosition();
        }
        if (log.durablePosition() < clearedPosition) {
            nextMs = nowMs + PAUSE_MS;
            return 0;
        }
        if (!log.hasSpace(RECORD_BYTES, true)) {
            nextMs = nowMs + Decision.RETRY_MS;
            return 0;
        }
        long position = target;
        target = NONE;
        nextMs = nowMs + INTERVAL_MS;
        executor.accept(new InternalCommand(decision -> decision.append(new LogTrimmed(position))));
        return 1;
    }

    private void executeCopy(Command command, Consumer<Command> executor) {
        executor.accept(command);
        failed |= command.isRejected();
    }
}
