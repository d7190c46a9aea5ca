package io.ternmq.log.entry;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.index.IndexedSize;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the rows of an entry's table. The row of a delta appears like any other, with what it inherits from the
 * row of its base. Not thread-safe.
 */
public final class TableRows {
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int end;
    private int row;
    private int nextRow;
    private long position;

    // Cached, because followers and recovery need them several times for each record.
    private int size;
    private int kind;
    private int destinationCount;
    private int keyCount;
    private @Nullable BatchRow batch;

    /** The last row that is not a delta's. */
    private int baseRow;

    private long basePosition;
    private int deltaCount;

    /** Returns whether well-formed rows exactly fill the range, and describe so many records and bytes. */
    static boolean fit(DirectBuffer buffer, int begin, int end, int recordCount, int recordBytes) {
        int at = begin;
        long bytes = 0;
        boolean hasBase = false;
        for (int left = recordCount; left > 0; left--) {
            int first = at + Integer.BYTES <= end ? buffer.getInt(at, BIG_ENDIAN) : 0;
            if (at + fixedBytes(first) > end || (first < 0 ? !hasBase : first > EntryLayout.TOTAL_BYTES_MAX)) {
                return false;
            }
            if (first >= 0) {
                hasBase = RecordKind.isMessage(byteAt(buffer, at + EntryLayout.ROW_KIND))
                        && byteAt(buffer, at + EntryLayout.ROW_DESTINATIONS) == 1;
            }
            bytes += IndexedSize.storedBytes(size(first));
            boolean isBatch = isBatch(buffer, at, first);
            at += fixedBytes(first)
                    + ownDestinationCount(buffer, at, first) * EntryLayout.DESTINATION_BYTES
                    + keyCount(buffer, at, first) * EntryLayout.KEY_BYTES;
            if (isBatch) {
                long batchBytes = hasBase && at + BatchRow.FIXED_BYTES <= end
                        ? new BatchRow(buffer, at).length()
                        : Long.MAX_VALUE;
                if (batchBytes > end - at) {
                    return false;
                }
                at += (int) batchBytes;
                hasBase = false;
            }
        }
        return at == end && bytes == recordBytes;
    }

    /** @param first the row's first four bytes */
    private static int fixedBytes(int first) {
        if (first >= 0) {
            return EntryLayout.ROW_BYTES;
        }
        return hasTail(first) ? EntryLayout.DELTA_ROW_WITH_TAIL_BYTES : EntryLayout.DELTA_ROW_BYTES;
    }

    private static boolean isBatch(DirectBuffer buffer, int row, int first) {
        return first >= 0 && byteAt(buffer, row + EntryLayout.ROW_IS_BATCH) != 0;
    }

    private static boolean hasTail(int first) {
        return (first & EntryLayout.DELTA_HAS_TAIL) != 0;
    }

    /** Returns the first four bytes of a delta's row. */
    public static int deltaWord(int indexedSize, boolean hasTail) {
        return Integer.MIN_VALUE | (hasTail ? indexedSize : indexedSize & ~EntryLayout.DELTA_HAS_TAIL);
    }

    private static int size(int first) {
        return first >= 0 ? first : (first & Integer.MAX_VALUE) | IndexedSize.ofDelta(0, 0);
    }

    private static int ownDestinationCount(DirectBuffer buffer, int row, int first) {
        return first < 0 ? 0 : byteAt(buffer, row + EntryLayout.ROW_DESTINATIONS);
    }

    private static int keyCount(DirectBuffer buffer, int row, int first) {
        if (first >= 0) {
            return byteAt(buffer, row + EntryLayout.ROW_KEYS);
        }
        return hasTail(first) ? byteAt(buffer, row + EntryLayout.DELTA_ROW_KEYS) : 0;
    }

    private static int byteAt(DirectBuffer buffer, int index) {
        return buffer.getByte(index) & 0xFF;
    }

    /** @param firstPosition the log position of the first row's record */
    public void begin(DirectBuffer newBuffer, int begin, int newEnd, long firstPosition) {
        buffer = newBuffer;
        nextRow = begin;
        end = newEnd;
        position = firstPosition;
        size = 0;
    }

    /** Advances to the next row; returns false after the last one. */
    public boolean next() {
        if (nextRow >= end) {
            return false;
        }
        row = nextRow;
        position += storedBytes();
        int first = buffer.getInt(row, BIG_ENDIAN);
        int ownDestinationCount = ownDestinationCount(buffer, row, first);
        size = size(first);
        keyCount = keyCount(buffer, row, first);
        if (first < 0) {
            deltaCount++;
        } else {
            baseRow = row;
            basePosition = position;
            deltaCount = 0;
            kind = byteAt(buffer, row + EntryLayout.ROW_KIND);
            destinationCount = ownDestinationCount;
        }
        nextRow = row
                + fixedBytes(first)
                + ownDestinationCount * EntryLayout.DESTINATION_BYTES
                + keyCount * EntryLayout.KEY_BYTES;
        batch = isBatch(buffer, row, first) ? new BatchRow(buffer, nextRow) : null;
        nextRow += batch == null ? 0 : (int) batch.length();
        return true;
    }

    /** Returns null unless the record is a stored batch. */
    public @Nullable BatchRow batch() {
        return batch;
    }

    /** Returns how many positions the record's messages take. */
    public int messageCount() {
        return batch == null ? 1 : batch.count();
    }

    /** Returns whether the next row is a delta's. */
    boolean precedesDelta() {
        return nextRow < end && buffer.getByte(nextRow) < 0;
    }

    public boolean isDelta() {
        return deltaCount > 0;
    }

    public long position() {
        return position;
    }

    /** Returns the position of a delta's base. */
    public long basePosition() {
        return basePosition;
    }

    public int baseBytes() {
        return buffer.getInt(baseRow + EntryLayout.ROW_LENGTH, BIG_ENDIAN);
    }

    /** Returns the record's {@link IndexedSize}. */
    public int indexedSize() {
        return size;
    }

    int storedBytes() {
        return IndexedSize.storedBytes(size);
    }

    public int checksum() {
        return buffer.getInt(row + EntryLayout.ROW_CHECKSUM, BIG_ENDIAN);
    }

    public int kind() {
        return kind;
    }

    public int destinationCount() {
        return destinationCount;
    }

    public int queueNo(int destination) {
        return buffer.getInt(destinationAt(destination) + EntryLayout.DESTINATION_QUEUE, BIG_ENDIAN);
    }

    public long queueOffset(int destination) {
        return buffer.getLong(destinationAt(destination) + EntryLayout.DESTINATION_OFFSET, BIG_ENDIAN) + deltaCount;
    }

    public int tagHash(int destination) {
        boolean isOwn = isDelta() && nextRow - row > EntryLayout.DELTA_ROW_BYTES;
        return buffer.getInt(
                isOwn
                        ? row + EntryLayout.DELTA_ROW_TAG_HASH
                        : destinationAt(destination) + EntryLayout.DESTINATION_TAG_HASH,
                BIG_ENDIAN);
    }

    private int destinationAt(int destination) {
        return baseRow + EntryLayout.ROW_BYTES + destination * EntryLayout.DESTINATION_BYTES;
    }

    public int keyCount() {
        return keyCount;
    }

    public long keyHash(int key) {
        return buffer.getLong(nextRow - (keyCount - key) * EntryLayout.KEY_BYTES, BIG_ENDIAN);
    }

    /** Copies the row's key hashes to the start of the array. */
    public void copyKeyHashes(long[] hashes) {
        for (int i = 0; i < keyCount; i++) {
            hashes[i] = keyHash(i);
        }
    }
}
