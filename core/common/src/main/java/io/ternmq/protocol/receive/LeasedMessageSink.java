package io.ternmq.protocol.receive;

import io.ternmq.protocol.message.DeltaRecord;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.naming.Names;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Receives leased messages to be written to the response. */
@FunctionalInterface
public interface LeasedMessageSink {
    enum Result {
        /** The message will be sent. */
        TAKEN,
        /** The message was filtered out and counts as acknowledged for the group. */
        UNWANTED,
        /** The response is full; the message is released immediately. */
        FULL,
        /** The protocol cannot encode the message. Its lease is left to expire, and it is eventually dead-lettered. */
        UNFIT
    }

    /** @param record valid only during the call */
    Result accept(MessageRecord record, Entry lease);

    /** See {@link io.ternmq.protocol.message.RecordSink#beginBatch}. */
    default void beginBatch() {}

    /**
     * Like {@link io.ternmq.protocol.message.RecordSink#tryCopy}, for the first delivery of a message. True means
     * {@link Result#TAKEN}.
     */
    default boolean tryCopy(DeltaRecord delta, long basePosition, Entry lease) {
        return false;
    }

    /** Returns whether {@link #tryCopyBatch} may succeed. */
    default boolean takesBatches() {
        return false;
    }

    /** See {@link io.ternmq.protocol.message.RecordSink#spaceForBatch}. */
    default @Nullable ByteBuffer spaceForBatch(int bytes) {
        return null;
    }

    /** Like {@link #tryCopy}, for consecutive messages of a {@link io.ternmq.protocol.batch.StoredBatch}. */
    default boolean tryCopyBatch(MessageRecord batch, Entry first, int count) {
        return false;
    }

    /**
     * A leased message.
     *
     * @param from the leased messages of its queue
     * @param index the start of the record in its buffer
     * @param attempts the delivery count, including this delivery
     * @param reconsumeTimes the number of earlier deliveries to the group; an expired lease counts like a nack
     */
    record Entry(
            LeasedMessages from,
            long offset,
            int index,
            int length,
            int attempts,
            int reconsumeTimes,
            LeaseExpiry expiry) {
        /** Returns the topic that stores the message, which may be the group's retry topic. */
        public String topic() {
            return from.topic();
        }

        /** Returns whether the message is stored in a retry topic. */
        public boolean isOfRetryTopic() {
            return Names.isRetryTopic(topic());
        }

        public int queueId() {
            return from.queueId();
        }
    }
}
