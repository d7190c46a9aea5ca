package io.ternmq.broker.send;

import io.ternmq.shard.catalog.Names;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.timer.RecallHandle;
import io.ternmq.shard.timer.TimerKey;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The locations of the messages of one send. Valid only during the callback. */
public interface StoredMessages {
    int count();

    /** Returns the i-th message, with its offset and position set. */
    EncodedMessage message(int i);

    default long offset(int i) {
        return message(i).queueOffset();
    }

    /** Returns the log position of the i-th message. */
    default long position(int i) {
        return message(i).position();
    }

    /** Returns the buffer that holds the i-th message's record. */
    default DirectBuffer buffer(int i) {
        return message(i).buffer();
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

    /** Returns the buffer index of a single message's unique key. */
    int uniqueKeyIndex();

    /** Returns the length of a single message's unique key; 0 for a batch. */
    int uniqueKeyLength();

    /** Returns the key by which a timed message can be recalled; null for other messages. */
    @Nullable
    TimerKey timer();

    /** Returns the handle with which a client recalls a timed message of this broker; null for other messages. */
    default @Nullable String recallHandle(String brokerName) {
        TimerKey timer = timer();
        return timer == null || timer.uniqueKey().isEmpty() || Names.isRetryTopic(timer.topic())
                ? null
                : new RecallHandle(brokerName, timer).encode();
    }
}
