package io.ternmq.shard;

import java.util.List;

/**
 * The stored forward jumps of the wall clock.
 *
 * @param writtenMs when they were stored, in epoch milliseconds
 */
public record ClockGaps(long writtenMs, List<Gap> gaps) {
    /** A jump of {@code ms} that ended at {@code endMs}. Earlier data is that much younger than its timestamp says. */
    public record Gap(long endMs, long ms) {}
}
