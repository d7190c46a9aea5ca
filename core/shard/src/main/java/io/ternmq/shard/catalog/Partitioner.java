package io.ternmq.shard.catalog;

import io.ternmq.admin.MessageKeys;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.partition.PartitionMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Maps ordering keys to the partitions of a {@link PartitionMap}, using one of two mappings. The unified mapping is the
 * same as that of the Java API's default selector: it hashes a key over the topic's route, whose partitions are sorted
 * by broker name and queue. Topics created before the unified mapping was introduced keep the legacy mapping, so that
 * no key changes its partition.
 */
public final class Partitioner {
    private static final long JUMP_MULTIPLIER = 2_862_933_555_777_941_757L;
    private static final long FIBONACCI_MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final int SHIFT = 33;

    private Partitioner() {}

    /**
     * Returns the key that selects a message's partition, as in the Java API's default selector: the ordering key, or
     * else the first key. Null if there is neither.
     */
    public static @Nullable String routingKey(Map<String, String> properties) {
        String orderingKey = properties.get(PropertyNames.SHARDING_KEY);
        return orderingKey != null ? orderingKey : key(properties::get);
    }

    /** Returns the first key, or else the binary key in its stored form; null if there is neither. */
    public static @Nullable String key(Function<String, @Nullable String> property) {
        String first = firstKey(property.apply(PropertyNames.KEYS));
        return first != null ? first : BinaryFields.storedKey(property);
    }

    /** Returns null if there is no key. */
    public static @Nullable String firstKey(@Nullable String keysProperty) {
        List<String> keys = MessageKeys.split(keysProperty);
        return keys.isEmpty() ? null : keys.get(0);
    }

    /**
     * Returns the key's queue in this shard, which must have one to write to. A key that belongs in another shard gets
     * a fixed queue too.
     */
    public static int queue(Topic topic, String key) {
        return topic.part().hasUnifiedQueues() ? unifiedQueue(topic, key) : legacyQueue(key, topic.writeQueues());
    }

    /** Like {@link #queue}, under the unified mapping. */
    public static int unifiedQueue(Topic topic, String key) {
        PartitionMap map = topic.map();
        if (map != null) {
            int partition = partition(map, key, topic.config().writeQueues(), true);
            if (map.shard(partition) == topic.shard()) {
                return map.queue(partition);
            }
        }
        return Math.floorMod(spread(key), topic.writeQueues());
    }

    /**
     * Returns the number of the key's partition.
     *
     * @param queues see {@link TopicConfig#writeQueues}
     */
    public static int partition(PartitionMap map, String key, int queues, boolean isUnified) {
        if (!isUnified) {
            int shard = map.shardAt(hashedShard(key, map.shardCount()));
            return map.partition(shard, legacyQueue(key, map.queueCount(shard, queues)));
        }
        int index = Math.floorMod(spread(key), map.activeCount(queues));
        int shard = 0;
        while (index >= map.queueCount(shard, queues)) {
            index -= map.queueCount(shard, queues);
            shard = nextByName(shard, map.shardLimit());
        }
        return map.partition(shard, index);
    }

    /** Returns the next shard in the order of broker names, which end in numbers: 0, 1, 10, 11, 2, 3. */
    private static int nextByName(int shard, int shards) {
        if (shard > 0 && shard * 10 < shards) {
            return shard * 10;
        }
        int prefix = shard;
        while (prefix % 10 == 9 || prefix + 1 == shards) {
            prefix /= 10;
        }
        return prefix + 1;
    }

    /** Returns an index into a topic's shards for a message id, or for an ordering key of a legacy topic. */
    public static int hashedShard(String key, int shards) {
        return (int) (((key.hashCode() * FIBONACCI_MULTIPLIER) >>> SHIFT) % shards);
    }

    /** Returns the shard in which a keyed job waits. It is one of the topic's first shards, so growth never moves it. */
    public static int jobShard(PartitionMap map, String jobKey) {
        return map.shardAt(hashedShard(jobKey, map.initialShardCount()));
    }

    /** Jump consistent hash. */
    static int legacyQueue(String key, int queues) {
        long state = key.hashCode();
        long queue = 0;
        long next = 0;
        while (next < queues) {
            queue = next;
            state = state * JUMP_MULTIPLIER + 1;
            next = (long) ((queue + 1) * ((double) (1L << 31) / ((state >>> SHIFT) + 1)));
        }
        return (int) queue;
    }

    private static int spread(String key) {
        int mixed = key.hashCode() * 0x9E3779B9;
        return mixed ^ (mixed >>> 16);
    }
}
