package io.ternmq.shard.catalog;

import io.ternmq.protocol.message.PropertyNames;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The queue that a delayed or half message is waiting for, in its property {@link PropertyNames#REAL_QUEUE_ID}. A plus
 * sign before the number means that the message follows its key if the topic's queue count changes meanwhile. Earlier
 * versions read that as the plain number.
 */
public final class Destination {
    private static final String FOLLOWS_KEY = "+";

    private Destination() {}

    /** Lets a message follow its key, if the given queue is that key's. */
    public static void followKey(Map<String, String> properties, Topic topic, int queueId) {
        if (queueOfKey(properties, topic) == queueId) {
            properties.put(PropertyNames.REAL_QUEUE_ID, FOLLOWS_KEY + queueId);
        }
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

    /** Returns -1 if no key selects the queue. */
    private static int queueOfKey(Map<String, String> properties, Topic topic) {
        String key =
                topic.isPrioritized() ? properties.get(PropertyNames.SHARDING_KEY) : Partitioner.routingKey(properties);
        return key == null || topic.writeQueues() == 0 ? -1 : Partitioner.unifiedQueue(topic, key);
    }
}
