package io.ternmq.protocol.send;

import org.jspecify.annotations.Nullable;

/**
 * The topic of a send, and how its queue is chosen. In a priority topic, the priority of a message without an ordering
 * key selects the queue instead. If that is another queue, {@link ExactQueue} and {@link Append} are rejected.
 */
public sealed interface SendTarget {
    int ANY_QUEUE = -1;

    String topic();

    /** Returns null if the topic must exist. */
    @Nullable
    AutoCreation autoCreation();

    /** Returns the one queue that the sender has named, or {@link #ANY_QUEUE}. */
    default int queueId() {
        return ANY_QUEUE;
    }

    /**
     * Returns the number of partitions, in all shards, among which the sender has chosen by the ordering key. The send
     * is rejected if the topic has another number. 0 turns that check off.
     */
    default int routeSize() {
        return 0;
    }

    /** @param queueId negative for any queue */
    static SendTarget of(String topic, @Nullable AutoCreation autoCreation, int queueId, int routeSize) {
        return queueId < 0
                ? new AnyQueue(topic, autoCreation, routeSize)
                : new OneQueue(topic, autoCreation, queueId, routeSize);
    }

    /** The queue of the first message's key in this shard, or without a key the next queue round-robin. */
    record AnyQueue(String topic, @Nullable AutoCreation autoCreation, int routeSize) implements SendTarget {}

    /** Like {@link AnyQueue}, for the server's own message, which is forwarded if another shard has its partition. */
    record AnyShard(String topic, @Nullable AutoCreation autoCreation) implements SendTarget {}

    /** The queue that a client library has chosen. */
    record OneQueue(String topic, @Nullable AutoCreation autoCreation, int queueId, int routeSize)
            implements SendTarget {}

    /** The queue that an application has asked for. */
    record ExactQueue(String topic, @Nullable AutoCreation autoCreation, int queueId) implements SendTarget {}

    /**
     * A queue for each message.
     *
     * @param queueIds none is negative. The broker overwrites those that a priority replaces
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record QueuePerMessage(String topic, @Nullable AutoCreation autoCreation, int[] queueIds, int routeSize)
            implements SendTarget {}

    /** The queue of the key. Without a key, and in a compacted topic, the queue of an MQTT topic name. */
    record QueueOfName(
            String topic,
            @Nullable AutoCreation autoCreation,
            String name,
            @Nullable String key) implements SendTarget {}

    /**
     * The partition of a Kafka producer's {@link io.ternmq.protocol.batch.ProducedBatch}. Only such a batch may have a
     * sequence number and several timed messages.
     *
     * @param link keeps the batch from overtaking the sender's previous one; null if nothing does
     */
    record Append(String topic, int queueId, @Nullable BatchLink link) implements SendTarget {
        @Override
        public @Nullable AutoCreation autoCreation() {
            return null;
        }
    }
}
