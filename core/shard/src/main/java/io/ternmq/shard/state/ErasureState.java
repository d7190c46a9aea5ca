package io.ternmq.shard.state;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import java.util.Objects;

/**
 * The deleted data that must leave the log's files. A pass frees each segment before its end that holds a dead message.
 *
 * <p>A <i>stale copy</i> is a message's former record in a segment that was not freed after all. An index rebuild
 * would take it for the message once the newer copy is gone, so no removal is dropped while one may exist.
 *
 * @param deletedMs when the first purge or deletion happened that no pass covers, or {@link #NEVER}
 * @param dueMs when a pass must begin for compaction's removals, or {@link #NEVER}
 * @param position how far the current pass has got
 * @param end where it ends; 0 without a pass
 * @param staleEnd stale copies may be stored before this position
 * @param movingPosition the start of the range whose messages are being moved, or {@link #NOT_MOVING}
 * @param movingEnd the end of that range
 */
public record ErasureState(
        long deletedMs, long dueMs, long position, long end, long staleEnd, long movingPosition, long movingEnd) {
    public static final long NEVER = Long.MAX_VALUE;
    public static final long NOT_MOVING = -1;
    public static final ErasureState IDLE = new ErasureState(NEVER, NEVER, 0, 0, 0, NOT_MOVING, 0);

    public static final StateKey<ErasureState> KEY =
            StateType.of(StateKind.ERASURE, ErasureState.class).key();

    public static ErasureState of(ShardState state) {
        return Objects.requireNonNullElse(state.table().get(KEY), IDLE);
    }

    public ErasureState afterDeletion(long nowMs) {
        return new ErasureState(Math.min(deletedMs, nowMs), dueMs, position, end, staleEnd, movingPosition, movingEnd);
    }

    public ErasureState dueBy(long timeMs) {
        return new ErasureState(deletedMs, Math.min(dueMs, timeMs), position, end, staleEnd, movingPosition, movingEnd);
    }

    public ErasureState withStaleCopies(long beforePosition, long nowMs) {
        return new ErasureState(deletedMs, dueMs, position, end, beforePosition, movingPosition, movingEnd)
                .afterDeletion(nowMs);
    }

    /** Begins a pass, which covers all that was deleted so far. */
    public ErasureState passingTo(long logEnd) {
        return new ErasureState(NEVER, NEVER, 0, logEnd, staleEnd, movingPosition, movingEnd);
    }

    /** Advances the pass, and ends it at its end. */
    public ErasureState at(long newPosition) {
        return newPosition < end
                ? new ErasureState(deletedMs, dueMs, newPosition, end, staleEnd, movingPosition, movingEnd)
                : new ErasureState(deletedMs, dueMs, 0, 0, staleEnd <= end ? 0 : staleEnd, movingPosition, movingEnd);
    }

    public ErasureState moving(long rangeBegin, long rangeEnd) {
        return new ErasureState(deletedMs, dueMs, position, end, staleEnd, rangeBegin, rangeEnd);
    }

    public ErasureState notMoving() {
        return moving(NOT_MOVING, 0);
    }

    public boolean isMovingWithin(long rangeBegin, long rangeEnd) {
        return movingPosition >= rangeBegin && movingEnd <= rangeEnd;
    }

    /** Returns whether a stale copy may be stored outside a range. */
    public boolean mayHaveStaleCopiesBesides(long rangeBegin, long rangeEnd) {
        return staleEnd > 0 || (movingPosition != NOT_MOVING && !isMovingWithin(rangeBegin, rangeEnd));
    }
}
