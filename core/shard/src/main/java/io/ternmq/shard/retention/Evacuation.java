package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.log.index.Removal;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.ErasureRequests;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.compaction.Liveness;
import io.ternmq.shard.compaction.RemovalScan;
import io.ternmq.shard.copy.Relocator;
import io.ternmq.shard.record.LogFreed;
import io.ternmq.shard.state.ErasureState;
import io.ternmq.shard.state.ShardState;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Frees one range of the log: finds what is live in it, copies that to the end of the log, waits until the copies are
 * durable, and then stores {@link LogFreed}. It can be abandoned at any step. A broken invariant throws, which stops
 * the shard before the range is freed.
 *
 * <p>Shard thread only, except {@link #work}.
 */
final class Evacuation {
    private static final int REMOVALS_PER_COMMAND = 16;

    /** Small, because this record is what frees space. Other writes are rejected earlier. */
    private static final long RECORD_BYTES = 1_024;

    private static final long NONE = -1;

    private final CommitLog log;
    private final ShardState state;
    private final Compaction compaction;
    private final Relocator halfMessages;
    private final long begin;
    private final long end;
    private volatile RemovalScan removals;

    /** The log's end once everything is copied. */
    private long copiedPosition = NONE;

    /**
     * @param bytes the size of the copies, as far as the index shows it
     * @param cost the work of the scan, as a number of index entries
     * @param isIntact false if corruption may hide a removal
     * @param hasObsolete whether compaction leaves a message out
     */
    record Found(long bytes, long cost, boolean isIntact, boolean hasObsolete) {}

    /** Begins the scans. No move may be pending. */
    Evacuation(
            CommitLog log,
            ShardState state,
            Compaction compaction,
            Relocator halfMessages,
            Liveness liveness,
            long begin,
            long end) {
        this.log = log;
        this.state = state;
        this.compaction = compaction;
        this.halfMessages = halfMessages;
        this.begin = begin;
        this.end = end;
        this.removals = new RemovalScan(
                log, liveness, begin, end, ErasureState.of(state).mayHaveStaleCopiesBesides(begin, end));
        compaction.scanRetained(liveness, begin, end);
    }

    /** Runs one step on the log's background thread, and returns whether there was one. */
    boolean work() {
        RemovalScan current = removals;
        if (current.isDone()) {
            return false;
        }
        current.work();
        return true;
    }

    /** Returns null while a scan is running. Call before {@link #copy}. */
    @Nullable
    Found found() {
        Compaction.Found messages = compaction.found();
        return messages == null || !removals.isDone()
                ? null
                : new Found(
                        messages.bytes() + removals.bytes(),
                        messages.cost(),
                        removals.isIntact(),
                        messages.hasObsolete());
    }

    /** Copies a little, and returns whether nothing is left. */
    boolean copy(Consumer<Command> executor) {
        // Without a scan, the compaction would report that nothing is left to move.
        require(copiedPosition != NONE || compaction.movesAllBefore(end), "its scan was cancelled or replaced");
        if (copiedPosition == NONE
                && copyRemovals(executor)
                && halfMessages.relocate(end, executor)
                && mayMove(executor)
                && compaction.relocate(end, executor)) {
            copiedPosition = log.endPosition();
        }
        return copiedPosition != NONE;
    }

    private boolean copyRemovals(Consumer<Command> executor) {
        RemovalScan scan = removals;
        if (!scan.isDone()) {
            return false;
        }
        if (scan.removals().isEmpty()) {
            RemovalScan rest = scan.rest();
            if (rest != null) {
                removals = rest;
                log.wakeBackground();
            }
            return rest == null;
        }
        if (log.acceptsRemovals() && log.hasSpace(3L * Decision.RECORDS_BYTES, true)) {
            Iterable<Removal> next =
                    scan.removals().stream().limit(REMOVALS_PER_COMMAND).toList();
            Command command = new InternalCommand(decision -> next.forEach(decision::remove));
            executor.accept(command);
            if (!command.isRejected()) {
                next.forEach(copied -> scan.removals().remove());
            }
        }
        return false;
    }

    /** Stores that this range gets stale copies, before the first one, and returns whether that is done. */
    private boolean mayMove(Consumer<Command> executor) {
        ErasureState erasure = ErasureState.of(state);
        if (isStoredAsMoving() || !compaction.hasMoves()) {
            return true;
        }
        if (log.hasSpace(Decision.RECORDS_BYTES, true)) {
            executor.accept(new InternalCommand(decision -> {
                ErasureState others =
                        erasure.isMovingWithin(begin, end) ? erasure : giveUpMoving(erasure, log, decision.nowMs());
                ErasureRequests.store(decision, others.moving(begin, end));
            }));
        }
        return isStoredAsMoving();
    }

    private boolean isStoredAsMoving() {
        ErasureState erasure = ErasureState.of(state);
        return erasure.movingPosition() == begin && erasure.movingEnd() == end;
    }

    /** Leaves the stale copies of an unfinished evacuation to an erasure. */
    static ErasureState giveUpMoving(ErasureState erasure, CommitLog log, long nowMs) {
        return erasure.movingPosition() == ErasureState.NOT_MOVING
                ? erasure
                : erasure.withStaleCopies(log.endPosition(), nowMs).notMoving();
    }

    /** Call after {@link #copy} has finished. Returns whether the range is freed. */
    boolean finish(Consumer<Command> executor) {
        require(copiedPosition != NONE, "its live messages are not copied yet");
        if (log.durablePosition() < copiedPosition) {
            log.fsyncInBackground();
            return false;
        }
        if (!log.hasSpace(RECORD_BYTES, true)) {
            return false;
        }
        require(end <= log.checkpointedPosition(), "a checkpoint replays it");
        require(state.halfMessages().idsIn(begin, end).isEmpty(), "it has a pending half message");
        Command command = new InternalCommand(decision -> {
            decision.append(new LogFreed(begin, end));
            ErasureState erasure = ErasureState.of(state);
            if (erasure.isMovingWithin(begin, end)) {
                ErasureRequests.store(decision, erasure.notMoving());
            }
        });
        executor.accept(command);
        return !command.isRejected();
    }

    private void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalStateException("the log from " + begin + " to " + end + " must not be freed: " + problem);
        }
    }
}
