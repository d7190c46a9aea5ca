package io.ternmq.log.entry;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.index.EntryRun;
import io.ternmq.log.index.IndexedSize;
import io.ternmq.protocol.batch.BatchSummary;
import java.nio.ByteBuffer;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * A flyweight over the part of a table row that describes the messages of a stored batch. Not thread-safe.
 * <pre>
 *   message count 2 · tag count 2 · indexed size 4 · key count 4 · alias count 4 ·
 *   tag hashes 4 each · short key hashes 4 each · aliases: the message's number 4 and a key hash 8
 * </pre>
 * There is one tag hash if all are equal. A short hash leads to the batch, and an alias to one of its messages.
 */
public final class BatchRow {
    private static final int COUNT = 0;
    private static final int TAG_COUNT = 2;
    private static final int SIZE = 4;
    private static final int KEY_COUNT = 8;
    private static final int ALIAS_COUNT = 12;
    private static final int ALIAS_BYTES = Integer.BYTES + Long.BYTES;

    static final int FIXED_BYTES = 16;

    private final DirectBuffer buffer;
    private final int at;

    /** A full key hash for the message with this number. */
    public record Alias(int index, long keyHash) {}

    BatchRow(DirectBuffer buffer, int at) {
        this.buffer = buffer;
        this.at = at;
    }

    public static int bytes(BatchSummary summary, int aliasCount) {
        return FIXED_BYTES
                + (summary.tagHashes().length + summary.keyHashes().length) * Integer.BYTES
                + aliasCount * ALIAS_BYTES;
    }

    /** @param aliases in the order of their messages */
    public static void write(BatchSummary summary, int indexedSize, List<Alias> aliases, ByteBuffer out) {
        out.putChar((char) summary.count())
                .putChar((char) summary.tagHashes().length)
                .putInt(indexedSize)
                .putInt(summary.keyHashes().length)
                .putInt(aliases.size());
        int hashCount = out.asIntBuffer()
                .put(summary.tagHashes())
                .put(summary.keyHashes())
                .position();
        out.position(out.position() + hashCount * Integer.BYTES);
        aliases.forEach(alias -> out.putInt(alias.index()).putLong(alias.keyHash()));
    }

    /** Reads only the fixed part. */
    long length() {
        return FIXED_BYTES
                + (tagCount() + Integer.toUnsignedLong(keyCount())) * Integer.BYTES
                + Integer.toUnsignedLong(aliasCount()) * ALIAS_BYTES;
    }

    public int count() {
        return buffer.getChar(at + COUNT, BIG_ENDIAN);
    }

    public int tagHash(int index) {
        return hash(tagCount() == 1 ? 0 : index);
    }

    /** Returns the index entries of the messages from this one on that have the same tag. */
    public EntryRun runFrom(int index, long recordPosition) {
        int end = tagCount() == 1 ? count() : index + 1;
        while (end < count() && tagHash(end) == tagHash(index)) {
            end++;
        }
        return new EntryRun(
                end - index,
                recordPosition + index,
                buffer.getInt(at + SIZE, BIG_ENDIAN),
                IndexedSize.batchWord(count(), index),
                tagHash(index));
    }

    public int[] keyHashes() {
        int[] hashes = new int[keyCount()];
        int first = tagCount();
        for (int i = 0; i < hashes.length; i++) {
            hashes[i] = hash(first + i);
        }
        return hashes;
    }

    public int aliasCount() {
        return buffer.getInt(at + ALIAS_COUNT, BIG_ENDIAN);
    }

    public Alias alias(int i) {
        int alias = at + FIXED_BYTES + (tagCount() + keyCount()) * Integer.BYTES + i * ALIAS_BYTES;
        return new Alias(buffer.getInt(alias, BIG_ENDIAN), buffer.getLong(alias + Integer.BYTES, BIG_ENDIAN));
    }

    private int tagCount() {
        return buffer.getChar(at + TAG_COUNT, BIG_ENDIAN);
    }

    private int keyCount() {
        return buffer.getInt(at + KEY_COUNT, BIG_ENDIAN);
    }

    private int hash(int i) {
        return buffer.getInt(at + FIXED_BYTES + i * Integer.BYTES, BIG_ENDIAN);
    }
}
