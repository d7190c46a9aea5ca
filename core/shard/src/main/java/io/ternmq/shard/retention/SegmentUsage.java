package io.ternmq.shard.retention;

import io.ternmq.log.SegmentExtent;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.shard.compaction.SegmentCensus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The live bytes of each segment: a census, corrected by what scans and copies have shown. Shard thread only. */
final class SegmentUsage {
    /** A scan's result stands at least this long, because the census may not notice when that data dies. */
    private static final long SCAN_VALID_MS_MIN = 60_000;

    /** Converts a scan's cost to milliseconds, so that repeating it takes about a hundredth of the time. */
    private static final long SCAN_COST_PER_VALID_MS = 200;

    /** A segment that could not be read is left alone for so long. */
    private static final long UNREADABLE_PAUSE_MS = 600_000;

    // By the segment's first position.
    private final Map<Long, Scan> scans = new HashMap<>();
    private final Map<Long, Copies> copies = new HashMap<>();
    private final Map<Long, Long> unreadableUntilMs = new HashMap<>();

    /** The runs that could not be freed. Their segments are tried singly, which shows the one at fault. */
    private PositionRanges split = PositionRanges.EMPTY;

    /** @param estimatedBytes what the census has found */
    record Usage(SegmentExtent segment, long estimatedBytes, long liveBytes) {
        double liveShare() {
            return (double) liveBytes / Math.max(1, segment.bytes());
        }
    }

    private record Scan(long estimatedBytes, long foundBytes, long validUntilMs) {
        long correct(long estimate) {
            double leftShare = estimate >= estimatedBytes ? 1 : (double) estimate / estimatedBytes;
            return estimate + (long) ((foundBytes - estimatedBytes) * leftShare);
        }
    }

    /** Messages with many keys take more than the index shows. Unless that counts, they are copied without end. */
    private record Copies(long foundBytes, long writtenBytes) {
        Copies plus(Copies other) {
            return new Copies(foundBytes + other.foundBytes, writtenBytes + other.writtenBytes);
        }

        long correct(long bytes) {
            double leftShare = Math.min(1, (double) bytes / Math.max(1, foundBytes));
            return bytes + (long) (Math.max(0, writtenBytes - foundBytes) * leftShare);
        }
    }

    /** Returns the census' segments that are not deleted, emptiest first. */
    List<Usage> of(SegmentCensus census, PositionRanges deleted, long nowMs) {
        scans.entrySet().removeIf(scan -> nowMs >= scan.getValue().validUntilMs || deleted.contains(scan.getKey()));
        copies.keySet().removeIf(deleted::contains);
        unreadableUntilMs.values().removeIf(untilMs -> nowMs >= untilMs);
        split = split.without(deleted);
        List<Usage> usages = new ArrayList<>();
        for (int i = 0; i < census.segments().size(); i++) {
            SegmentExtent segment = census.segments().get(i);
            if (!deleted.contains(segment.begin())) {
                long estimate = census.liveBytes(i);
                Scan scan = scans.get(segment.begin());
                long bytes = copyBytes(segment, scan == null ? estimate : scan.correct(estimate));
                usages.add(new Usage(segment, estimate, bytes));
            }
        }
        usages.sort(Comparator.comparingDouble(Usage::liveShare));
        return usages;
    }

    /** Returns what copying a segment writes, given the size of its live messages according to the index. */
    private long copyBytes(SegmentExtent segment, long indexedBytes) {
        Copies copied = copies.get(segment.begin());
        return copied == null ? indexedBytes : copied.correct(indexedBytes);
    }

    /** Returns what copying the run writes. */
    long onScanned(SegmentRun run, long foundBytes, long cost, long nowMs) {
        if (!run.isSingle()) {
            return foundBytes
                    + run.usages().stream()
                            .mapToLong(usage -> copyBytes(usage.segment, usage.estimatedBytes) - usage.estimatedBytes)
                            .sum();
        }
        Usage usage = run.usages().get(0);
        long validMs = Math.max(SCAN_VALID_MS_MIN, cost / SCAN_COST_PER_VALID_MS);
        scans.put(usage.segment.begin(), new Scan(usage.estimatedBytes, foundBytes, nowMs + validMs));
        return copyBytes(usage.segment, foundBytes);
    }

    /** @param begin with {@code end}, the part of the log that has the copies, among other records */
    void onCopied(List<SegmentExtent> segments, long begin, long end, long foundBytes, long writtenBytes) {
        for (SegmentExtent segment : segments) {
            long overlap = Math.min(end, segment.isActive() ? end : segment.end()) - Math.max(begin, segment.begin());
            if (overlap > 0) {
                double share = (double) overlap / (end - begin);
                var part = new Copies((long) (foundBytes * share), (long) (writtenBytes * share));
                copies.merge(segment.begin(), part, Copies::plus);
            }
        }
    }

    void onAbandoned(SegmentRun run, boolean isUnreadable, long nowMs) {
        if (!run.isSingle()) {
            split = split.with(run.begin(), run.end());
        } else if (isUnreadable) {
            unreadableUntilMs.put(run.begin(), nowMs + UNREADABLE_PAUSE_MS);
        }
    }

    boolean mayJoinRun(SegmentExtent segment) {
        return !split.contains(segment.begin()) && !isUnreadable(segment);
    }

    boolean isUnreadable(SegmentExtent segment) {
        return unreadableUntilMs.containsKey(segment.begin());
    }
}
