package io.ternmq.protocol.attribute;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * When a compacted topic's messages are removed. Times are ages in milliseconds.
 *
 * @param dirtyRatio a partition is compacted once this share of its bytes has not been compacted yet
 * @param minLagMs younger messages are never removed
 * @param maxLagMs a partition with an older uncompacted message is compacted whatever its ratio
 * @param activeMs younger messages are left alone, so that a consumer that keeps up sees all of them
 * @param tombstoneMs how long a tombstone stays after the values of its key were removed
 */
public record CompactionSettings(
        CleanupPolicy policy, double dirtyRatio, long minLagMs, long maxLagMs, long activeMs, long tombstoneMs) {
    /** Returns null unless the topic is compacted. */
    public static @Nullable CompactionSettings of(Map<String, String> attributes) {
        CleanupPolicy policy = CleanupPolicy.of(attributes);
        if (!policy.compacts()) {
            return null;
        }
        long maxLagMs = TopicSetting.MAX_COMPACTION_LAG_MS.number(attributes);
        long segmentMs = Math.min(TopicSetting.SEGMENT_MS.number(attributes), TopicSetting.SEGMENT_MS.number(Map.of()));
        return new CompactionSettings(
                policy,
                Double.parseDouble(TopicSetting.MIN_CLEANABLE_DIRTY_RATIO.value(attributes)),
                TopicSetting.MIN_COMPACTION_LAG_MS.number(attributes),
                maxLagMs,
                Math.min(maxLagMs, segmentMs),
                TopicSetting.DELETE_RETENTION_MS.number(attributes));
    }

    /** Returns an error message if the lags contradict each other, otherwise null. */
    public static @Nullable String problem(Map<String, String> attributes) {
        long minLagMs = TopicSetting.MIN_COMPACTION_LAG_MS.number(attributes);
        long maxLagMs = TopicSetting.MAX_COMPACTION_LAG_MS.number(attributes);
        return minLagMs <= maxLagMs
                ? null
                : TopicSetting.MAX_COMPACTION_LAG_MS.key() + ": " + maxLagMs + " (expected: at least "
                        + TopicSetting.MIN_COMPACTION_LAG_MS.key() + ", which is " + minLagMs + ")";
    }
}
