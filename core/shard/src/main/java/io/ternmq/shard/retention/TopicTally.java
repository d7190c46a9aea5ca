package io.ternmq.shard.retention;

import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.attribute.CleanupPolicy;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.compaction.AgeSearch;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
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

    private static final TopicRetention FOREVER =
            new TopicRetention(TopicRetention.UNLIMITED, false, TopicRetention.UNLIMITED);

    private final Topic topic;
    private final TopicRetention retention;
    private final Kind kind;
    private final @Nullable QueueTally[] queues;
    private Hold hold;

    TopicTally(Topic topic, TopicRetention declared) {
        boolean isCleaned = topic.isCleaned();
        this.retention =
                isCleaned && !CleanupPolicy.of(topic.config().attributes()).deletes() ? FOREVER : declared;
        this.topic = topic;
        this.hold = Hold.unknown(topic.queueCount());
        this.queues = new QueueTally[topic.queueCount()];
        if (WaitingTopics.contains(topic.name())) {
            kind = Kind.WAITING;
        } else if (topic.isCompacted() && !isCleaned) {
            kind = Kind.COMPACTED;
        } else {
            kind = retention.isDeclared() ? Kind.OWN : Kind.DEFAULT;
        }
    }

    Topic topic() {
        return topic;
    }

    TopicRetention retention() {
        return retention;
    }

    /** Makes the next survey count the queue from its start. */
    void reset(int queueId) {
        if (queueId < queues.length) {
            queues[queueId] = null;
        }
    }

    /** Like {@link #reset(int)}, for those of these queues that belong to the topic. */
    void reset(Set<Integer> queueNos) {
        for (int queueId = 0; queueId < queues.length && !queueNos.isEmpty(); queueId++) {
            if (queueNos.contains(topic.queueNo(queueId))) {
                reset(queueId);
            }
        }
    }

    /** @param counts by queue number, how many messages moves have resized */
    void onResized(Map<Integer, Long> counts, boolean hasServerSizeLimit) {
        boolean hasSizeLimit = kind == Kind.OWN ? retention.bytes() != TopicRetention.UNLIMITED : hasServerSizeLimit;
        for (int queueId = 0; queueId < queues.length && !counts.isEmpty(); queueId++) {
            QueueTally queue = queues[queueId];
            if (queue != null) {
                queue.onResized(counts.getOrDefault(topic.queueNo(queueId), 0L), hasSizeLimit);
            }
        }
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

    /** Returns whether the consumers' offsets decide how long the topic's messages stay. */
    boolean followsConsumers() {
        return (kind == Kind.OWN || kind == Kind.DEFAULT)
                && (retention.untilConsumed() || retention.timeMs() == TopicRetention.DEFAULT);
    }

    /** Returns false only if no stored message has expired. */
    boolean mayHaveExpired(QueueIndex index, LongPredicate isExpired) {
        for (int queueId = 0; queueId < queues.length; queueId++) {
            int queueNo = topic.queueNo(queueId);
            QueueTally queue = queues[queueId];
            if (index.highWatermark(queueNo) > index.minOffset(queueNo)
                    && (queue == null || queue.oldestMs() == AgeSearch.UNKNOWN || isExpired.test(queue.oldestMs()))) {
                return true;
            }
        }
        return false;
    }

    Hold hold() {
        return hold;
    }

    void setHold(Hold newHold) {
        hold = newHold;
    }
}
