package io.ternmq.shard.command;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.RecordSink;
import io.ternmq.log.index.KeyIndex;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.MessageRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.agrona.collections.LongArrayList;

/**
 * Resolves outdated log positions in clients' message ids. A message gets a new position when it is moved, that is,
 * copied to the end of the log so that it survives retention. The key index then maps both the message's original
 * position and its position before the latest move to the current position.
 */
public final class FormerPosition {
    /**
     * Takes the place of the topic name when a position is hashed for the key index. No real topic can have this name.
     */
    private static final String POSITIONS = ":";
    /** The maximum number of extra key index entries that a message gets when it is moved to a new log position. */
    public static final int KEYS_MAX = 2;

    private FormerPosition() {}

    /**
     * Returns the given key hashes plus the hashes of the record's former positions. Call this for a record that is
     * about to be moved to a new log position.
     */
    public static long[] with(long[] keyHashes, MessageRecord record) {
        long[] all = CompactionKey.with(keyHashes, hash(record.position()));
        long first = record.preparedTransactionOffset();
        return first == 0 ? all : CompactionKey.with(all, hash(first));
    }

    /**
     * Returns the position at which a message was first stored, which no move changes. For a committed transactional
     * message, that is the position of its half message.
     */
    public static long first(MessageRecord record) {
        long first = record.preparedTransactionOffset();
        return first == 0 ? record.position() : first;
    }

    /** Returns the new position of a moved message, or -1 if unknown. */
    public static long follow(KeyIndex keys, long position) {
        LongArrayList found = new LongArrayList();
        try {
            return keys.find(hash(position), 0, Long.MAX_VALUE, 1, found) == 0 ? -1 : found.getLong(0);
        } catch (IOException e) {
            throw new UncheckedIOException("key index: query failed", e);
        }
    }

    /**
     * Reads the message stored at a position, following any move.
     *
     * @param keys the key index of the same log
     * @return false if the message no longer exists
     */
    public static boolean read(LogReader reader, KeyIndex keys, long position, RecordSink sink, ReadScratch scratch) {
        if (reader.readAt(position, sink, scratch)) {
            return true;
        }
        long movedTo = follow(keys, position);
        return movedTo >= 0 && reader.readAt(movedTo, sink, scratch);
    }

    private static long hash(long position) {
        return KeyHash.of(POSITIONS, Long.toString(position));
    }
}
