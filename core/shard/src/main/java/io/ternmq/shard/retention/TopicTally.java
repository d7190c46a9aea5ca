package io.ternmq.shard.retention;

import io.ternmq.shard.catalog.Topic;
import org.jspecify.annotations.Nullable;

/**
 * The retained message counts of a topic's queues, valid until the topic is changed. Used only by the running
 * {@link Survey}, or by the shard thread between surveys.
 */
final class TopicTally {
    /** What determines when a topic's messages are deleted. */
    enum Kind {
        /** The topic's own retention limits apply. */
        OWN,
        /** The server's retention limits apply. */
        DEFAULT,
        /** The server's retention limits apply, but the latest message of each key is kept. */
        COMPACTED,
        /** Messages are kept until they are delivered. Applies to delayed and timed messages. */
        WAITING
    }

    private final Topic topic;
    private final Kind kind;
    private final @Nullable QueueTally[] queues;
    private long @Nullable [] consumed;

    TopicTally(Topic topic) {
        this.topic = topic;
        this.queues = new QueueTally[topic.queueCount()];
        if (WaitingTopics.contains(topic.name())) {
            kind = Kind.WAITING;
        } else if (topic.isCompacted()) {
            kind = Kind.COMPACTED;
        } else {
            kind = topic.retention().isDeclared() ? Kind.OWN : Kind.DEFAULT;
        }
    }

    Topic topic() {
        return topic;
    }

    Kind kind() {
        return kind;
    }

    /** Returns null if the queue has had no message so far. */
    @Nullable
    QueueTally find(int queueId) {
        return queues[queueId];
    }

    QueueTally getOrAdd(int queueId) {
        QueueTally queue = queues[queueId];
        if (queue == null) {
            queue = new QueueTally(topic.queueNo(queueId));
            queues[queueId] = queue;
        }
        return queue;
    }

    /** Returns the offset before which a queue's messages are deleted because they were consumed or delivered. */
    long consumed(int queueId) {
        return consumed == null ? 0 : consumed[queueId];
    }

    void setConsumed(long @Nullable [] offsets) {
        consumed = offsets;
    }
}
