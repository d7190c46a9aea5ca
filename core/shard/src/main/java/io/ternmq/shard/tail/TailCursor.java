package io.ternmq.shard.tail;

import java.util.HashMap;
import java.util.Map;

/**
 * How far a {@link LogTail} has read. It is valid in every replica of the log.
 *
 * @param position all messages before it have been read, except in the queues that are behind
 * @param behind by queue number, the lower position of each queue that is held back
 */
public record TailCursor(long position, Map<Integer, Long> behind) {
    /** The maximum number of queues that are behind. One more holds back all queues. */
    public static final int BEHIND_MAX = 1_024;

    public TailCursor {
        Map<Integer, Long> lower = new HashMap<>(behind);
        lower.values().removeIf(each -> each >= position);
        behind = Map.copyOf(lower);
    }

    public static TailCursor at(long position) {
        return new TailCursor(position, Map.of());
    }

    long positionOf(int queueNo) {
        return behind.isEmpty() ? position : behind.getOrDefault(queueNo, position);
    }

    /** Returns this cursor for a log that may have been truncated to the given end. */
    public TailCursor atMost(long end) {
        return end >= position ? this : new TailCursor(end, behind);
    }

    /**
     * Returns the cursor after a part of a read that began here.
     *
     * @param next the cursor after the whole read
     * @param cut only the messages before this position were processed
     */
    public TailCursor towards(TailCursor next, long cut) {
        Map<Integer, Long> positions = new HashMap<>(behind);
        positions.putAll(next.behind);
        positions.replaceAll((queueNo, any) -> Math.min(next.positionOf(queueNo), Math.max(positionOf(queueNo), cut)));
        return new TailCursor(Math.min(next.position, Math.max(position, cut)), positions);
    }
}
