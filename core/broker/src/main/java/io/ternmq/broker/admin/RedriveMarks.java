package io.ternmq.broker.admin;

import io.ternmq.admin.problem.LimitKind;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Records which dead letters of a queue were redriven: all below an offset (the floor), and individual ones above it.
 * A message is identified by its offset and its first log position, which is never reused, so a mark that outlives its
 * message matches nothing. The floor is validated by the fence: the last redriven message below it. Not thread-safe.
 */
final class RedriveMarks {

    /** The maximum number of individual marks above the floor. */
    static final int AHEAD_MAX = LimitKind.REDRIVEN_DEAD_LETTERS.max();

    private static final long NO_OFFSET = -1;

    private final NavigableMap<Long, Long> positionAhead = new TreeMap<>();
    private long floor;
    private long fenceOffset;
    private long fencePosition;

    RedriveMarks(RedrivenLetters stored) {
        floor = stored.floor();
        fenceOffset = stored.fenceOffset();
        fencePosition = stored.fencePosition();
        positionAhead.putAll(stored.ahead());
        pruneBelowFloor();
    }

    RedrivenLetters stored() {
        return new RedrivenLetters(floor, fenceOffset, fencePosition, new TreeMap<>(positionAhead));
    }

    /** Returns the first offset that is not known to be redriven. */
    long floor() {
        return floor;
    }

    /**
     * Returns the offset of the last redriven message below the {@link #floor}; negative if there is none. If the queue
     * still has that message, the queue has not been recreated and the floor is valid.
     */
    long fenceOffset() {
        return fenceOffset;
    }

    /** Returns the log position of the fence message. */
    long fencePosition() {
        return fencePosition;
    }

    /** Call when the queue was recreated, which makes the saved floor offset invalid. */
    void resetFloor() {
        floor = 0;
        fenceOffset = NO_OFFSET;
    }

    /** Returns the number of individual marks above {@link #floor}. */
    int aheadCount() {
        return positionAhead.size();
    }

    boolean isRedriven(long offset, long position) {
        Long marked = positionAhead.get(offset);
        return offset < floor || (marked != null && marked == position);
    }

    /** Returns whether another individual mark fits. */
    boolean hasCapacity() {
        return positionAhead.size() < AHEAD_MAX;
    }

    /** Marks a message as redriven. Also called for an already marked message when the floor reaches it. */
    void markRedriven(long offset, long position) {
        if (offset == floor) {
            floor++;
            fenceOffset = offset;
            fencePosition = position;
            pruneBelowFloor();
        } else if (offset > floor) {
            positionAhead.put(offset, position);
        }
    }

    /** Advances the floor over offsets whose messages no longer exist. */
    void advanceFloor(long offset) {
        floor = Math.max(floor, offset);
        pruneBelowFloor();
    }

    private void pruneBelowFloor() {
        positionAhead.headMap(floor, false).clear();
    }
}
