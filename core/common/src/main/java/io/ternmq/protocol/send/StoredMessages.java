package io.ternmq.protocol.send;

import io.ternmq.protocol.message.MessageRecord;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The result of one send. Valid only during the callback. The defaults are those of a result without records. */
public interface StoredMessages {
    int count();

    /** Points the view at the i-th message's record, and returns it. */
    default MessageRecord record(int i, MessageRecord view) {
        throw new IllegalStateException("this shard has stored no record");
    }

    long offset(int i);

    /**
     * Returns the result of an {@link SendTarget.Append}, for which nothing else here is valid: the
     * first message's offset, or -1 if timed or duplicate messages keep the offsets from being consecutive.
     */
    default long baseOffset() {
        return offset(0);
    }

    /** Returns the timestamp that has replaced the producer's, or {@link Appended#NO_TIME}. */
    default long appendTimeMs() {
        return Appended.NO_TIME;
    }

    default long position(int i) {
        return -1;
    }

    default DirectBuffer buffer(int i) {
        return new UnsafeBuffer(0, 0);
    }

    /**
     * Returns the target queue of the i-th message. Delayed and half messages are stored in another queue until
     * delivery. All messages of a send have the same target queue, except that a duplicate reports the queue of the
     * original message.
     */
    int queueId(int i);

    /** Returns whether the messages have consecutive offsets in one queue, which holds unless some were duplicates. */
    default boolean areContiguous() {
        int queueId = queueId(0);
        long offset = offset(0);
        for (int i = 1; i < count(); i++) {
            if (queueId(i) != queueId || offset(i) != offset + i) {
                return false;
            }
        }
        return true;
    }

    /** Returns the shard that has the i-th message, if the message is a duplicate of one in another shard. */
    default @Nullable OtherBroker otherBroker(int i) {
        return null;
    }

    /** Returns whether the i-th message was not stored, because its id is in the topic's deduplication window. */
    default boolean isDuplicate(int i) {
        return false;
    }

    default int uniqueKeyIndex() {
        return 0;
    }

    /** Returns the length of a single message's unique key; 0 for a batch. */
    default int uniqueKeyLength() {
        return 0;
    }

    /** Returns the handle with which a client recalls a timed message of this broker; null for other messages. */
    default @Nullable String recallHandle(String brokerName) {
        return null;
    }

    /** Returns the size of the records that this send has added. Duplicates and skipped messages add none. */
    default long storedBytes() {
        return 0;
    }

    /** Returns the result of a {@linkplain SendOptions#job keyed job}, for which nothing else here is valid. */
    default @Nullable JobOutcome jobOutcome() {
        return null;
    }
}
