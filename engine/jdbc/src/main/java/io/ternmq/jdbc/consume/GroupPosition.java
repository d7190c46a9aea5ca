package io.ternmq.jdbc.consume;

import java.util.List;

/**
 * The stored progress of a group in a partition. Messages are acknowledged out of order, so a single offset cannot
 * describe the progress.
 *
 * @param next the first offset that was not delivered
 * @param unacked the offsets below {@code next} whose messages are in flight or wait for a retry, in ascending order
 */
public record GroupPosition(long next, List<Long> unacked) {

    public static final GroupPosition START = new GroupPosition(0, List.of());

    public GroupPosition {
        unacked = List.copyOf(unacked);
    }

    /**
     * Counts the messages that are not acknowledged.
     *
     * @param begin the first offset that retention has kept
     * @param end   the offset after the last message
     * @return 0 or more
     */
    public long lag(long begin, long end) {
        return Math.max(0, end - Math.max(next, begin))
                + unacked.stream()
                        .filter(offset -> offset >= begin && offset < end)
                        .count();
    }

    /**
     * Finds the oldest message that is not acknowledged.
     *
     * @param begin the first offset that retention has kept
     * @return its offset
     */
    public long oldest(long begin) {
        return unacked.stream().filter(offset -> offset >= begin).findFirst().orElse(Math.max(next, begin));
    }
}
