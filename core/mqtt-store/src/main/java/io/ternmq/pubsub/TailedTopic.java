package io.ternmq.pubsub;

import io.ternmq.shard.catalog.Topic;
import java.util.Arrays;

/** The read offsets in the partitions of one subscribed topic. Event loop only. */
final class TailedTopic {
    /** Marks an offset that must first be loaded from the committed offsets of {@link LogTailers#GROUP}. */
    static final long STORED = -1;

    private Topic topic;
    private long[] offsets = {};

    TailedTopic(Topic topic) {
        this.topic = topic;
    }

    String name() {
        return topic.name();
    }

    /** Returns whether this is the same topic, possibly updated, rather than a recreated one with the same name. */
    boolean isSameAs(Topic other) {
        return topic.queueNo(0) == other.queueNo(0);
    }

    /** Extends the offsets to cover partitions added to the topic. */
    void update(Topic newTopic) {
        topic = newTopic;
        offsets = Arrays.copyOf(offsets, newTopic.queueCount());
    }

    int queueCount() {
        return offsets.length;
    }

    int queueNo(int queueId) {
        return topic.queueNo(queueId);
    }

    /**
     * Returns the partition that has this shard-wide queue number. Binary search works because a topic's queue numbers
     * are ascending.
     */
    int queueId(int queueNo) {
        int low = 0;
        int high = offsets.length - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (topic.queueNo(middle) < queueNo) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the offset before which all messages were routed, or {@link #STORED}. */
    long offset(int queueId) {
        return offsets[queueId];
    }

    void offset(int queueId, long offset) {
        offsets[queueId] = offset;
    }
}
