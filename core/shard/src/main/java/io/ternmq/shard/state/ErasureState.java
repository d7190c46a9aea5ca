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
 */
public record ErasureState(long deletedMs, long dueMs, long position, long end, long staleEnd, long movingPosition) {
    public static final long NEVER = Long.MAX_VALUE;
    public static final long NOT_MOVING = -1;
    public static final ErasureState IDLE = new ErasureState(NEVER, NEVER, 0, 0, 0, NOT_MOVING);

    public static final StateKey<ErasureState> KEY =
            StateType.of(StateKind.ERASURE, ErasureState.class).key();

    public static ErasureState of(ShardState state) {
        return Objects.requireNonNullElse(state.table().get(KEY), IDLE);
    }

    public ErasureState afterDeletion(long nowMs) {
        return new ErasureState(Math.min(deletedMs, nowMs), dueMs, position, end, staleEnd, movingPosition);
    }

    public ErasureState dueBy(long timeMs) {
        return new ErasureState(deletedMs, Math.min(dueMs, timeMs), position, end, staleEnd, movingPosition);
    }

    public ErasureState withStaleCopies(long beforePosition, long nowMs) {
        return new ErasureState(deletedMs, dueMs, position, end, beforePosition, movingPosition).afterDeletion(nowMs);
    }

    /** Begins a pass, which covers all that was deleted so far. */
    public ErasureState passingTo(long logEnd) {
        return new ErasureState(NEVER, NEVER, 0, logEnd, staleEnd, movingPosition);
    }

    /** Advances the pass, and ends it at its end. */
    public ErasureState at(long newPosition) {
        return newPosition < end
                ? new ErasureState(deletedMs, dueMs, newPosition, end, staleEnd, movingPosition)
                : new ErasureState(deletedMs, dueMs, 0, 0, staleEnd <= end ? 0 : staleEnd, movingPosition);
    }

    public ErasureState moving(long newPosition) {
        return new ErasureState(deletedMs, dueMs, position, end, staleEnd, newPosition);
    }

    /** Returns whether a stale copy may be stored outside the range that begins at a position. */
    public boolean mayHaveStaleCopiesBesides(long rangePosition) {
        return staleEnd > 0 || (movingPosition != NOT_MOVING && movingPosition != rangePosition);
    }
}
