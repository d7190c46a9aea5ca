package io.ternmq.kafka.share;

import io.ternmq.node.messaging.LeaseId;
import io.ternmq.node.messaging.LeasedRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The records of one partition that a session has acquired and not yet settled. Not thread-safe. */
final class AcquiredRanges {
    private final TreeMap<Long, Range> byFirst = new TreeMap<>();

    /**
     * Consecutive records that were leased together.
     *
     * @param first as the consumer sees it
     * @param shift what the consumer's offsets exceed the stored ones by
     * @param lease that of any of the records
     */
    record Range(long first, long last, long shift, LeaseId lease, long untilMs) {
        Range part(long from, long to) {
            return new Range(Math.max(first, from), Math.min(last, to), shift, lease, untilMs);
        }

        LeasedRange stored() {
            return new LeasedRange(first - shift, (int) (last - first + 1));
        }
    }

    int size() {
        return byFirst.size();
    }

    /** Replaces earlier deliveries of the same records. */
    void add(Range range) {
        var _ = remove(range.first, range.last);
        byFirst.put(range.first, range);
    }

    boolean contains(long first, long last) {
        for (long next = first; ; ) {
            Map.Entry<Long, Range> floor = byFirst.floorEntry(next);
            if (floor == null || floor.getValue().last < next) {
                return false;
            }
            if (floor.getValue().last >= last) {
                return true;
            }
            next = floor.getValue().last + 1;
        }
    }

    /** Removes and returns what lies between these offsets, inclusive. */
    List<Range> remove(long first, long last) {
        long from = Objects.requireNonNullElse(byFirst.floorKey(first), first);
        List<Range> removed = new ArrayList<>();
        for (Range range : List.copyOf(byFirst.subMap(from, true, last, true).values())) {
            if (range.last >= first) {
                byFirst.remove(range.first);
                removed.add(range.part(first, last));
                if (range.first < first) {
                    byFirst.put(range.first, range.part(range.first, first - 1));
                }
                if (range.last > last) {
                    byFirst.put(last + 1, range.part(last + 1, range.last));
                }
            }
        }
        return removed;
    }

    void expire(long nowMs) {
        byFirst.values().removeIf(range -> range.untilMs < nowMs);
    }
}
