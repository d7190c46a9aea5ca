package io.ternmq.shard.command;

import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The key of a message in a compacted topic: the whole KEYS property or else its binary key, scoped to one queue. Each
 * message gets an extra entry in the key index, so that all messages with the same key can be found without scanning
 * the queue.
 */
public final class CompactionKey {
    private CompactionKey() {}

    /** Returns the record's key, or null if it is missing or blank. */
    public static @Nullable String of(MessageRecord record) {
        String keys = record.property(PropertyNames.KEYS);
        if (keys != null && !keys.isBlank()) {
            return keys;
        }
        String binary = BinaryFields.storedKey(record::property);
        // no property's value contains the separator, so a binary key differs from every text key
        return binary == null || binary.isEmpty() ? null : (char) MessageProperties.ENTRY_SEPARATOR + binary;
    }

    /** Returns whether the record deletes its key. */
    public static boolean isTombstone(MessageRecord record) {
        return record.bodyLength() == 0 && !BinaryFields.isEmptyValue(record::property);
    }

    /**
     * Returns the key index hash of a key in a queue. The colon avoids clashes with topic names, which cannot contain
     * one.
     */
    public static long hash(int queueNo, String key) {
        return KeyHash.of(":" + queueNo, key);
    }

    public static long[] with(long[] keyHashes, long added) {
        long[] all = Arrays.copyOf(keyHashes, keyHashes.length + 1);
        all[keyHashes.length] = added;
        return all;
    }
}
