package io.ternmq.shard.catalog;

import io.ternmq.protocol.attribute.Deduplication;
import io.ternmq.protocol.attribute.TopicRetention;

/** A topic's configuration and the shard-wide numbers of its queues. Immutable. */
public final class Topic {
    private final TopicConfig config;
    private final int[] queueNos;
    private final boolean compacted;
    private final boolean prioritized;
    private final long deduplicationMs;
    private final TopicRetention retention;

    /** Takes ownership of the array, which has at least {@link TopicConfig#queueCount()} elements. */
    public Topic(TopicConfig config, int[] queueNos) {
        if (queueNos.length < config.queueCount()) {
            throw new IllegalArgumentException(
                    "queueNos: " + queueNos.length + " (expected: at least " + config.queueCount() + ")");
        }
        this.config = config;
        this.queueNos = queueNos;
        this.compacted = config.isCompacted();
        this.prioritized = config.isPrioritized();
        this.deduplicationMs = Deduplication.windowMs(config.attributes());
        this.retention = TopicRetention.of(config.attributes());
    }

    public String name() {
        return config.name();
    }

    public TopicConfig config() {
        return config;
    }

    /** Returns whether retention keeps the latest message per key. Every message must then have a key. */
    public boolean isCompacted() {
        return compacted;
    }

    /** Returns whether the queues represent priorities; see {@link io.ternmq.protocol.attribute.Priority}. */
    public boolean isPrioritized() {
        return prioritized;
    }

    /** Returns the deduplication window, or 0 if deduplication is off. */
    public long deduplicationMs() {
        return deduplicationMs;
    }

    /** Returns the topic's own retention, or {@link TopicRetention#NONE}. */
    public TopicRetention retention() {
        return retention;
    }

    /** Returns the number of queues, including those no longer in use, which keep their messages. */
    public int queueCount() {
        return queueNos.length;
    }

    /** Returns the shard-wide number of a queue. The id must be in 0..{@link #queueCount()}-1. */
    public int queueNo(int queueId) {
        return queueNos[queueId];
    }

    public boolean hasQueue(int queueId) {
        return queueId >= 0 && queueId < queueNos.length;
    }

    /** Returns a copy of the queue numbers, indexed by queue id. */
    public int[] queueNos() {
        return queueNos.clone();
    }
}
