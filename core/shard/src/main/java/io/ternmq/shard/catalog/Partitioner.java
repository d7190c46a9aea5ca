package io.ternmq.shard.catalog;

import io.ternmq.admin.MessageKeys;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.partition.PartitionMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps ordering keys to the partitions of a {@link PartitionMap}, using one of two mappings. The unified mapping is the
 * same as that of the Java API's default selector: it hashes a key over the topic's route, whose partitions are sorted
 * by broker name and queue. Topics created before the unified mapping was introduced keep the legacy mapping, so that
 * no key changes its partition.
 */
public final class Partitioner {
    /**
     * The setting that holds the number of the first queue created under the unified mapping. Queue numbers only grow,
     * so every topic with this or a higher queue number uses that mapping. Because it is an ordinary setting, cluster
     * nodes that run an older version replicate it without having to understand it.
     */
    public static final SettingKey FIRST_UNIFIED_QUEUE = new SettingKey(SettingKey.PARTITIONER, "first-queue");

    /** Like {@link #FIRST_UNIFIED_QUEUE}, for the topics that {@link #spreadsCompactedKeys}. */
    public static final SettingKey FIRST_SPREAD_QUEUE = new SettingKey(SettingKey.PARTITIONER, "first-spread-queue");

    private static final long JUMP_MULTIPLIER = 2_862_933_555_777_941_757L;
    private static final long FIBONACCI_MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final int SHIFT = 33;

    private Partitioner() {}

    /** @param catalog the catalog that contains the topic */
    public static boolean isUnified(Catalog catalog, Topic topic) {
        String first = catalog.setting(FIRST_UNIFIED_QUEUE);
        return first != null && topic.queueNo(0) >= Integer.parseInt(first);
    }

    /**
     * Returns whether the keys of this compacted topic are mapped to shards like ordering keys. Earlier versions kept
     * them in the metadata shard, where a key's old message would stay for ever if the key moved. The keys of such a
     * topic therefore move only when it is extended to more shards.
     *
     * @param catalog the metadata shard's
     */
    public static boolean spreadsCompactedKeys(Catalog catalog, Topic topic) {
        String first = catalog.setting(FIRST_SPREAD_QUEUE);
        PartitionMap map = catalog.storedPartitionMap(topic);
        return isUnified(catalog, topic)
                && ((first != null && topic.queueNo(0) >= Integer.parseInt(first))
                        || (map != null && !map.earlier().isEmpty()));
    }

    /**
     * Returns the key that selects a message's partition, as in the Java API's default selector: the ordering key, or
     * else the first key. Null if there is neither.
     */
    public static @Nullable String routingKey(Map<String, String> properties) {
        String orderingKey = properties.get(PropertyNames.SHARDING_KEY);
        return orderingKey != null ? orderingKey : firstKey(properties.get(PropertyNames.KEYS));
    }

    /** Returns null if there is no key. */
    public static @Nullable String firstKey(@Nullable String keysProperty) {
        List<String> keys = MessageKeys.split(keysProperty);
        return keys.isEmpty() ? null : keys.get(0);
    }

    /** Returns the key's queue within its shard, which does not depend on the number of shards. */
    public static int queue(Catalog catalog, Topic topic, String key) {
        return queue(key, topic.config().writeQueues(), isUnified(catalog, topic));
    }

    /** Like {@link #queue(Catalog, Topic, String)}, under the unified mapping. */
    public static int unifiedQueue(Topic topic, String key) {
        return queue(key, topic.config().writeQueues(), true);
    }

    /**
     * Returns the number of the key's partition.
     *
     * @param queues the write queues per shard
     */
    public static int partition(PartitionMap map, String key, int queues, boolean isUnified) {
        int shards = map.shardCount();
        int shard = isUnified
                ? shardByName(Math.floorMod(spread(key), shards * queues) / queues, shards)
                : hashedShard(key, shards);
        return map.partition(shard, queue(key, queues, isUnified));
    }

    private static int queue(String key, int queues, boolean isUnified) {
        return isUnified ? Math.floorMod(spread(key), queues) : legacyQueue(key, queues);
    }

    /** Returns the shard at an index in the order of broker names, which end in numbers: 0, 1, 10, 11, 2, 3. */
    private static int shardByName(int index, int shards) {
        int shard = Math.min(index, 1);
        for (int i = 1; i < index; i++) {
            if (shard * 10 < shards) {
                shard *= 10;
            } else {
                while (shard % 10 == 9 || shard + 1 == shards) {
                    shard /= 10;
                }
                shard++;
            }
        }
        return shard;
    }

    /** Returns the shard number for a message id, or for an ordering key of a legacy topic. */
    public static int hashedShard(String key, int shards) {
        return (int) (((key.hashCode() * FIBONACCI_MULTIPLIER) >>> SHIFT) % shards);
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
