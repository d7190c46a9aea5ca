package io.ternmq.shard.catalog;

import io.ternmq.protocol.attribute.CleanupPolicy;
import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.naming.Names;
import java.util.Map;

/**
 * A topic's configuration, which is the same in every shard.
 *
 * @param name 1 to {@value #NAME_CHARS_MAX} characters
 * @param readQueues the most queues that consumers read in a shard; 1 to {@value #QUEUES_MAX}
 * @param writeQueues the most queues that producers write in a shard; 1 to {@value #QUEUES_MAX}
 * @param permission {@link Permission} bits
 * @param ordered whether the topic was declared globally ordered; only stored and reported to clients
 */
public record TopicConfig(
        String name, int readQueues, int writeQueues, int permission, boolean ordered, Map<String, String> attributes) {
    /** RocketMQ's limit for a topic's name. */
    public static final int NAME_CHARS_MAX = Names.TOPIC_CHARS_MAX;

    public static final int QUEUES_MAX = 65_535;

    public TopicConfig {
        Names.checkTopic(name);
        checkQueues("readQueues", readQueues);
        checkQueues("writeQueues", writeQueues);
        if ((permission & ~Permission.ALL) != 0) {
            throw new IllegalArgumentException(
                    "permission: " + permission + " (expected: a sum of 4 read, 2 write, 1 inherit)");
        }
        attributes = Map.copyOf(attributes);
    }

    /** Returns a readable and writable topic with the given number of queues. */
    public static TopicConfig of(String name, int queues) {
        return new TopicConfig(name, queues, queues, Permission.READ | Permission.WRITE, false, Map.of());
    }

    public TopicConfig withQueues(int queues) {
        return new TopicConfig(name, queues, queues, permission, ordered, attributes);
    }

    public TopicConfig withAttributes(Map<String, String> newAttributes) {
        return new TopicConfig(name, readQueues, writeQueues, permission, ordered, newAttributes);
    }

    public boolean isCompacted() {
        return CleanupPolicy.of(attributes).compacts();
    }

    /** Returns whether the queues represent priorities; see {@link Priority}. */
    public boolean isPrioritized() {
        return Priority.isDeclared(attributes);
    }

    /** Returns the minimum number of queues that the topic needs. */
    public int queueCount() {
        return Math.max(readQueues, writeQueues);
    }

    private static void checkQueues(String name, int value) {
        if (value < 1 || value > QUEUES_MAX) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: 1.." + QUEUES_MAX + ")");
        }
    }
}
