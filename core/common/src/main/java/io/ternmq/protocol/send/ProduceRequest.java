package io.ternmq.protocol.send;

import io.ternmq.protocol.message.MessageFields;
import org.jspecify.annotations.Nullable;

/**
 * A produce request for one queue of a topic: a single message, or a batch that is stored atomically. It is read only
 * during the call that sends it, so its buffers may be reused afterwards.
 */
public interface ProduceRequest {
    /** Lets the broker choose the queue, by ordering key if there is one. */
    int ANY_QUEUE = -1;

    String topic();

    int queueId();

    /** For a batch that spans queues, returns a new array with each message's queue, not negative. Otherwise null. */
    default int @Nullable [] queueIds() {
        return null;
    }

    /**
     * Returns whether the request must be rejected if a message's priority selects a queue other than the requested
     * one.
     */
    default boolean requiresQueue() {
        return isAppend();
    }

    /**
     * Returns whether this is a batch as Kafka's producers send it, which may have a sequence number and timed
     * messages.
     */
    default boolean isAppend() {
        return false;
    }

    /**
     * Returns the number of partitions, in all shards, among which the sender has chosen by the ordering key. The
     * request is rejected if the topic has another number. 0 turns that check off.
     */
    default int routeSize() {
        return 0;
    }

    /** Returns the number of messages, which is known before any is decoded. */
    int count();

    /** Returns the largest batch that the sender's protocol can acknowledge in one response. */
    default int countMax() {
        return Integer.MAX_VALUE;
    }

    /** Returns the approximate total size of the bodies and properties. */
    long contentBytes();

    /**
     * Fills in the next message: body, properties, flags, creation time and retry count, but not topic, queue or
     * hosts.
     *
     * @param message initially empty
     */
    void next(MessageFields message);

    /** Returns the sequence number by which a repeated batch is recognized; null if the producer has none. */
    default @Nullable ProducerSequence sequence() {
        return null;
    }

    /** Returns what keeps this batch from overtaking the sender's previous one; null if nothing does. */
    default @Nullable BatchLink link() {
        return null;
    }

    /** Returns the producer group that receives transaction checks. */
    default String producerGroup() {
        return "";
    }

    /**
     * Returns the retry limit for a message that a consumer sends to its retry topic; negative to use the group's
     * limit.
     */
    default int retryMax() {
        return -1;
    }

    /** Returns null if the topic must exist. */
    default @Nullable AutoCreation autoCreation() {
        return null;
    }

    /** Returns whether the client may repeat a send with the same id, without {@linkplain #options saying} so. */
    default boolean retriesUnmarked() {
        return false;
    }

    /** Returns whether the message type must match the topic's declared type. RocketMQ's older clients are exempt. */
    default boolean enforcesMessageType() {
        return false;
    }

    /**
     * Returns an equivalent request that stays valid until {@link #release}, for use while its topic is being created.
     */
    default ProduceRequest retain() {
        return this;
    }

    default void release() {}

    /** Returns whether the messages may become {@link io.ternmq.protocol.message.WideRecords}. */
    default boolean allowsWide() {
        return true;
    }

    /**
     * Returns a copy of the body if it is the output of a {@link io.ternmq.protocol.batch.ClientBatchWriter}. It is not
     * validated yet, and replaces {@link #count} and {@link #next}.
     */
    default byte @Nullable [] clientBatch() {
        return null;
    }

    /** Returns whether the messages belong to the open transaction of a Kafka producer. */
    default boolean isTransactional() {
        return false;
    }

    default SendOptions options() {
        return SendOptions.NONE;
    }
}
