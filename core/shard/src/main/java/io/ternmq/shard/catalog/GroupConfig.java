package io.ternmq.shard.catalog;

import io.ternmq.admin.common.GroupPause;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.RetryPolicy;
import java.util.Map;

/**
 * A consumer group's configuration.
 *
 * @param ordered whether the group is declared to consume in order
 * @param retryQueues number of queues in the retry topic; at least 1
 * @param retryMax maximum retries before a message is dead-lettered; 0 or more
 * @param notifyMembers whether members are notified immediately of membership changes
 */
public record GroupConfig(
        String name,
        boolean consumeEnabled,
        boolean broadcastEnabled,
        boolean ordered,
        int retryQueues,
        int retryMax,
        boolean notifyMembers,
        Map<String, String> attributes,
        RetryPolicy retryPolicy) {
    /** RocketMQ's default. */
    public static final int RETRY_MAX_DEFAULT = 16;

    public GroupConfig {
        Names.checkGroup(name);
        if (retryQueues < 1 || retryQueues > TopicConfig.QUEUES_MAX) {
            throw new IllegalArgumentException(
                    "retryQueues: " + retryQueues + " (expected: 1.." + TopicConfig.QUEUES_MAX + ")");
        }
        if (retryMax < 0) {
            throw new IllegalArgumentException("retryMax: " + retryMax + " (expected: 0 or more)");
        }
        attributes = Map.copyOf(attributes);
    }

    public static GroupConfig of(String name) {
        return new GroupConfig(name, true, true, false, 1, RETRY_MAX_DEFAULT, true, Map.of(), RetryPolicy.CLASSIC);
    }

    public boolean isPaused(long nowMs) {
        return GroupPause.isActive(consumeEnabled, attributes, nowMs);
    }
}
