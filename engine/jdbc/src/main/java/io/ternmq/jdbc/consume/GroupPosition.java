package io.ternmq.jdbc.consume;

import io.ternmq.protocol.window.ParkedKey;
import java.util.List;

/**
 * The stored progress of a group in a partition. Messages are acknowledged out of order, so a single offset cannot
 * describe the progress.
 *
 * @param next the first offset that was not delivered
 * @param unacked the offsets below {@code next} whose messages are in flight or wait for a retry, in ascending order
 * @param parked further unacknowledged messages below {@code next}
 * @param header the header by which a fair group has parked its keys, or empty
 */
public record GroupPosition(long next, List<Long> unacked, List<ParkedKey> parked, String header) {

    public static final GroupPosition START = new GroupPosition(0, List.of(), List.of(), "");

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
                        .count()
                + parked.stream()
                        .mapToLong(key -> key.within(begin, end).count())
                        .sum();
    }

    /**
     * Finds the oldest message that is not acknowledged.
     *
     * @param begin the first offset that retention has kept
     * @return its offset
     */
    public long oldest(long begin) {
        return parked.stream()
                .filter(key -> key.endOffset() > begin)
                .mapToLong(key -> Math.max(begin, key.fromOffset()))
                .reduce(
                        unacked.stream()
                                .filter(offset -> offset >= begin)
                                .findFirst()
                                .orElse(Math.max(next, begin)),
                        Math::min);
    }

    /** Returns the position before the first parked message, which counts all later messages as undelivered. */
    public GroupPosition beforeParked() {
        long end = parked.stream().mapToLong(ParkedKey::fromOffset).reduce(next, Math::min);
        return new GroupPosition(
                end, unacked.stream().filter(offset -> offset < end).toList(), List.of(), "");
    }
}
