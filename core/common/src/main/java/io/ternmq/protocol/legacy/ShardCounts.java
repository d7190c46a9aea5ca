package io.ternmq.protocol.legacy;

import io.ternmq.protocol.naming.SettingKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The shard counts with which topics were created. The metadata shard never reuses a queue number, so the number of a
 * topic's first queue tells when it was created. A new topic thus has its {@link PartitionFormula} without a record of its
 * own, even if a node of an older version creates it. Immutable.
 */
public final class ShardCounts {
    /** Its value {@code 0:2,96:3} means two shards from queue number 0 on, and three from queue number 96 on. */
    public static final SettingKey KEY = new SettingKey(SettingKey.PARTITIONER, "shards");

    private static final ShardCounts NONE = new ShardCounts(List.of());

    private final List<Range> ranges;

    private record Range(int firstQueueNo, PartitionFormula map) {}

    private ShardCounts(List<Range> ranges) {
        this.ranges = List.copyOf(ranges);
    }

    /** @param text the value of {@link #KEY}; null if there is none */
    public static ShardCounts parse(@Nullable String text) {
        if (text == null) {
            return NONE;
        }
        List<Range> ranges = new ArrayList<>();
        for (String range : text.split(",", -1)) {
            int colon = range.indexOf(':');
            ranges.add(new Range(
                    Integer.parseInt(range.substring(0, colon)),
                    PartitionFormula.over(Integer.parseInt(range.substring(colon + 1)))));
        }
        return new ShardCounts(ranges);
    }

    /** Returns the shard count of new topics; 0 if none is stored. */
    public int latest() {
        return ranges.isEmpty() ? 0 : ranges.get(ranges.size() - 1).map.shardCount();
    }

    /** Returns the shard count of the oldest topics; 0 if none is stored. */
    public int first() {
        return ranges.isEmpty() ? 0 : ranges.get(0).map.shardCount();
    }

    /** Returns the map with which a topic of the metadata shard was created; null if no count is stored. */
    public @Nullable PartitionFormula initialMap(int firstQueueNo) {
        for (int i = ranges.size() - 1; i >= 0; i--) {
            if (firstQueueNo >= ranges.get(i).firstQueueNo) {
                return ranges.get(i).map;
            }
        }
        return null;
    }
}
