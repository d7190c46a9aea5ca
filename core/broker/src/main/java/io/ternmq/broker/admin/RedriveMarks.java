package io.ternmq.broker.admin;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Records which dead letters of a queue were redriven: all below an offset (the floor), and individual ones above it.
 * Text format:
 * <pre>
 *   floor | fence | individual marks        7|6:4096|9:8192,12:9000      each mark is offset:position
 * </pre>
 * A message is identified by its offset and its first log position, which is never reused, so a mark that outlives its
 * message matches nothing. The floor is validated by the fence: the last redriven message below it. Not thread-safe.
 */
final class RedriveMarks {

    /** The maximum number of individual marks above the floor. */
    static final int AHEAD_MAX = 1_000;

    private static final long NO_OFFSET = -1;

    private final NavigableMap<Long, Long> positionAhead = new TreeMap<>();
    private long floor;
    private long fenceOffset = NO_OFFSET;
    private long fencePosition;

    private RedriveMarks() {}

    /**
     * @param text the result of {@link #text}; empty for no marks
     * @throws IllegalArgumentException if the text is malformed
     */
    static RedriveMarks parse(String text) {
        var marks = new RedriveMarks();
        try {
            if (!text.isEmpty()) {
                marks.read(text.split("\\|", -1));
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "marks of dead letters that were redriven: '" + text + "' (expected: 7|6:4096|9:8192)", e);
        }
        marks.pruneBelowFloor();
        return marks;
    }

    private void read(String[] parts) {
        if (parts.length != 3) {
            throw new IllegalArgumentException("parts: " + parts.length + " (expected: 3)");
        }
        floor = Long.parseLong(parts[0]);
        if (!parts[1].isEmpty()) {
            fenceOffset = offset(parts[1]);
            fencePosition = position(parts[1]);
        }
        for (String mark : parts[2].isEmpty() ? new String[0] : parts[2].split(",", -1)) {
            positionAhead.put(offset(mark), position(mark));
        }
    }

    private static long offset(String mark) {
        return Long.parseLong(mark.substring(0, Math.max(0, mark.indexOf(':'))));
    }

    private static long position(String mark) {
        return Long.parseLong(mark.substring(mark.indexOf(':') + 1));
    }

    /** Returns the stored form. */
    String text() {
        String fence = fenceOffset == NO_OFFSET ? "" : fenceOffset + ":" + fencePosition;
        return floor + "|" + fence + "|"
                + positionAhead.entrySet().stream().map(RedriveMarks::text).collect(Collectors.joining(","));
    }

    private static String text(Map.Entry<Long, Long> mark) {
        return mark.getKey() + ":" + mark.getValue();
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
