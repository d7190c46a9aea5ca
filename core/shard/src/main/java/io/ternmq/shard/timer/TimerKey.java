package io.ternmq.shard.timer;

import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.state.TimerSlots;
import java.util.Objects;

/**
 * Identifies a timer to its producer.
 *
 * @param uniqueKey assigned by the producer; empty if there is none
 * @param dueMs in epoch milliseconds
 */
public record TimerKey(String topic, String uniqueKey, long dueMs) {
    /**
     * The number of bits for the key hash. The queue index stores 32 bits per message. For a timer, 10 of those bits
     * hold the millisecond within its second, and the remaining bits hold the key hash.
     */
    private static final int HASH_BITS = 22;

    private static final int HASH_MASK = (1 << HASH_BITS) - 1;

    /** Returns the key of a record of the timer topic. */
    public static TimerKey of(MessageRecord record) {
        return new TimerKey(
                Objects.requireNonNullElse(record.property(PropertyNames.REAL_TOPIC), ""),
                Objects.requireNonNullElse(record.property(PropertyNames.UNIQUE_KEY), ""),
                dueMsOf(record));
    }

    static long dueMsOf(MessageRecord record) {
        return MessageProperties.number(record.property(PropertyNames.TIMER_OUT_MS), 0);
    }

    /**
     * Returns whether a waiting record goes to this topic, without decoding the rest of its key.
     *
     * @param topic empty for any
     */
    public static boolean isFor(String topic, MessageRecord record) {
        return topic.isEmpty() || topic.equals(record.property(PropertyNames.REAL_TOPIC));
    }

    TimerKey due(long newDueMs) {
        return new TimerKey(topic, uniqueKey, newDueMs);
    }

    /** Returns the 32 bits stored in the queue index. */
    int tagHash(long placedMs) {
        return (int) (placedMs % TimerSlots.SECOND_MS) << HASH_BITS | hash();
    }

    /** Returns whether the key hashes match, ignoring the milliseconds. */
    static boolean isSameKey(int tagHash, int otherTagHash) {
        return ((tagHash ^ otherTagHash) & HASH_MASK) == 0;
    }

    static int millisOf(int tagHash) {
        return tagHash >>> HASH_BITS;
    }

    private int hash() {
        return (int) KeyHash.of(topic, uniqueKey) & HASH_MASK;
    }
}
