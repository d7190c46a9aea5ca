package io.ternmq.shard.catalog;

import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The queue that a delayed or half message is waiting for, in its property {@link PropertyNames#REAL_QUEUE_ID}. A plus
 * sign before the number means that the message follows its key if the topic's queue count changes meanwhile. Earlier
 * versions read that as the plain number.
 */
public final class Destination {
    private static final String FOLLOWS_KEY = "+";

    /** The value for a message whose queue the shard that stores it chooses. */
    public static final String ANY_QUEUE = FOLLOWS_KEY + 0;

    private Destination() {}

    /**
     * Returns the shard of a message that may follow its key. It stays in this one, if that has partitions, unless all
     * senders agree on its key's shard.
     */
    public static int shard(Map<String, String> properties, Topic topic) {
        PartitionMap map = topic.map();
        String stored = properties.get(PropertyNames.REAL_QUEUE_ID);
        if (map == null
                || Names.isInternalTopic(topic.name())
                || topic.config().writeQueues() == 0
                || (stored != null && !followsKey(stored))) {
            return topic.shard();
        }
        String key = key(properties, topic);
        boolean isSpread = !topic.isCompacted()
                || properties.containsKey(PropertyNames.SHARDING_KEY)
                || topic.partitioning().spreadsCompactedKeys();
        if (key != null && isSpread && topic.partitioning().isUnified()) {
            return map.shard(Partitioner.partition(map, key, topic.config().writeQueues(), true));
        }
        if (map.hasShard(topic.shard())) {
            return topic.shard();
        }
        return map.shardAt(
                topic.isCompacted()
                        ? 0
                        : Partitioner.hashedShard(key == null ? id(properties) : key, map.shardCount()));
    }

    /** Chooses the queue of a message that has reached its {@link #shard}. */
    public static int anyQueue(Map<String, String> properties, Topic topic) {
        String key = key(properties, topic);
        if (topic.writeQueues() == 0) {
            return 0;
        }
        if (key != null) {
            return Partitioner.queue(topic, key);
        }
        return topic.isPrioritized()
                ? Priority.queueId(properties.getOrDefault(PropertyNames.PRIORITY, ""), topic.writeQueues())
                : Math.floorMod(id(properties).hashCode(), topic.writeQueues());
    }

    private static String id(Map<String, String> properties) {
        return properties.getOrDefault(PropertyNames.UNIQUE_KEY, "");
    }

    /** Lets a message follow its key from this queue. */
    public static void followKey(Map<String, String> properties, int queueId) {
        properties.put(PropertyNames.REAL_QUEUE_ID, FOLLOWS_KEY + queueId);
    }

    /** Returns whether a value of {@link PropertyNames#REAL_QUEUE_ID} lets its message follow its key. */
    public static boolean followsKey(@Nullable String stored) {
        return stored != null && stored.startsWith(FOLLOWS_KEY);
    }

    /**
     * Returns the message's queue, or -1 if it names none.
     *
     * @param topic its topic as it is now; null for the queue that was chosen at the send
     */
    public static int queueId(Map<String, String> properties, @Nullable Topic topic) {
        String stored = properties.getOrDefault(PropertyNames.REAL_QUEUE_ID, "");
        int ofKey = topic != null && followsKey(stored) ? queueOfKey(properties, topic) : -1;
        try {
            return ofKey >= 0 ? ofKey : Integer.parseInt(stored.strip());
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    private static @Nullable String key(Map<String, String> properties, Topic topic) {
        return topic.isPrioritized() ? properties.get(PropertyNames.SHARDING_KEY) : Partitioner.routingKey(properties);
    }

    /** Returns -1 if no key selects the queue. */
    public static int queueOfKey(Map<String, String> properties, Topic topic) {
        String key = key(properties, topic);
        return key == null || topic.writeQueues() == 0 ? -1 : Partitioner.unifiedQueue(topic, key);
    }
}
