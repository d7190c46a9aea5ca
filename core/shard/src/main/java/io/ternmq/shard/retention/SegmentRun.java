package io.ternmq.shard.retention;

import io.ternmq.shard.retention.SegmentUsage.Usage;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Segments that one {@link Evacuation} frees together, oldest first. Only freed ranges lie between them.
 *
 * <p>An evacuation waits for several commits and fsyncs however little it copies, and clients can write more than a
 * segment meanwhile. A run grows with the backlog, so that freeing keeps up.
 */
record SegmentRun(List<Usage> usages) {
    /**
     * Extends a segment over its neighbours.
     *
     * @param all every segment that is not deleted
     */
    static SegmentRun around(Usage seed, List<Usage> all, Predicate<Usage> mayJoin, long liveBytesMax) {
        List<Usage> ordered = all.stream()
                .sorted(Comparator.comparingLong(usage -> usage.segment().begin()))
                .toList();
        int first = ordered.indexOf(seed);
        int end = first + 1;
        long leftBytes = mayJoin.test(seed) ? liveBytesMax - seed.liveBytes() : -1;
        while (first > 0 && ordered.get(first - 1).liveBytes() <= leftBytes && mayJoin.test(ordered.get(first - 1))) {
            leftBytes -= ordered.get(--first).liveBytes();
        }
        while (end < ordered.size() && ordered.get(end).liveBytes() <= leftBytes && mayJoin.test(ordered.get(end))) {
            leftBytes -= ordered.get(end++).liveBytes();
        }
        return new SegmentRun(List.copyOf(ordered.subList(first, end)));
    }

    boolean isSingle() {
        return usages.size() == 1;
    }

    long begin() {
        return usages.get(0).segment().begin();
    }

    long end() {
        return usages.get(usages.size() - 1).segment().end();
    }

    long bytes() {
        return usages.stream().mapToLong(usage -> usage.segment().bytes()).sum();
    }
}
