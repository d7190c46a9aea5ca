package io.ternmq.shard.lease;

import io.ternmq.shard.catalog.Names;

/**
 * Identifies the leases that one request acquired in one queue.
 *
 * @param offsets must not be modified
 * @param popTimeMs the time of delivery or last renewal, as returned by the shard
 */
@SuppressWarnings("ArrayRecordComponent") // created for one command, never compared
public record LeaseHandle(QueueRef queue, long[] offsets, long popTimeMs) {
    public static LeaseHandle of(String group, String topic, int queueId, long popTimeMs, long... offsets) {
        return new LeaseHandle(new QueueRef(group, topic, queueId), offsets, popTimeMs);
    }

    public LeaseHandle withPopTime(long newPopTimeMs) {
        return new LeaseHandle(queue, offsets, newPopTimeMs);
    }

    /**
     * Returns the topic that stores a message that the group received from a topic: that topic itself, or the retry
     * topic.
     */
    public static String storedTopic(String group, String topic, boolean isRetry) {
        return isRetry ? Names.retryTopic(group) : topic;
    }
}
