package io.ternmq.log.index;

import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A reusable copy of index entries with consecutive offsets. Not thread-safe. A hole is an offset without a message;
 * its size is 0 and readers skip it.
 */
public final class IndexEntries {
    private final long[] positions;
    private final int[] sizes;
    private final int[] crcs;
    private final int[] tagHashes;
    private long firstOffset;
    private int skippedCount;
    private int count;

    /** The positions before an end, except the deleted ones. Not thread-safe. */
    static final class Range {
        private final PositionRanges deleted;
        private final long end;

        // Positions that are known not to be deleted. Most entries follow their predecessor closely.
        private long keptBegin;
        private long keptEnd = Long.MAX_VALUE;

        Range(PositionRanges deleted, long end) {
            this.deleted = deleted;
            this.end = end;
            this.keptBegin = deleted.end();
        }

        long end() {
            return end;
        }

        boolean isDeleted(long position) {
            if (position >= keptBegin && position < keptEnd) {
                return false;
            }
            keptBegin = position;
            keptEnd = deleted.ceiling(position);
            return keptEnd == position;
        }
    }

    public IndexEntries(int capacity) {
        if (capacity < 1) {
            throw new IllegalArgumentException("capacity: " + capacity + " (expected: at least 1)");
        }
        positions = new long[capacity];
        sizes = new int[capacity];
        crcs = new int[capacity];
        tagHashes = new int[capacity];
    }

    public int capacity() {
        return positions.length;
    }

    public int count() {
        return count;
    }

    /** Returns the offset of entry 0 or, if there are no entries, the offset at which the next read can start. */
    public long firstOffset() {
        return firstOffset;
    }

    public long offset(int i) {
        return firstOffset + i;
    }

    /** Returns the record's log position; unspecified for a hole. */
    public long position(int i) {
        return positions[checkIndex(i)];
    }

    /** Returns the size in bytes of the record that readers get, or 0 for a hole. In a batch it is an estimate. */
    public int size(int i) {
        return IndexedSize.fullBytes(indexedSize(i));
    }

    /** Returns the bytes that the record takes in the log, which are fewer for a delta, or those of a whole batch. */
    public int storedBytes(int i) {
        return IndexedSize.storedBytes(indexedSize(i));
    }

    /** Returns the entry's {@link IndexedSize}. */
    public int indexedSize(int i) {
        return sizes[checkIndex(i)];
    }

    /** Returns whether the message is part of a stored batch. */
    public boolean isBatched(int i) {
        return IndexedSize.isBatched(indexedSize(i));
    }

    public int indexInRecord(int i) {
        return IndexedSize.indexInRecord(indexedSize(i), crcs[i]);
    }

    public int countInRecord(int i) {
        return IndexedSize.countInRecord(indexedSize(i), crcs[i]);
    }

    /** Returns the position of the message's batch, or else that of the message. */
    public long recordPosition(int i) {
        return position(i) - indexInRecord(i);
    }

    /** Returns what the message adds to the size of its topic: its share of the record, as stored. */
    public int retainedBytes(int i) {
        return isBatched(i) ? (storedBytes(i) + indexInRecord(i)) / countInRecord(i) : storedBytes(i);
    }

    public int crc(int i) {
        return crcs[checkIndex(i)];
    }

    /** Returns the hash of the message's tag, or 0 if it has none. */
    public int tagHash(int i) {
        return tagHashes[checkIndex(i)];
    }

    public boolean isHole(int i) {
        return size(i) == 0;
    }

    /** Returns whether the entry is the hole of a transaction's marker, whose {@link #position} is valid. */
    public boolean isMarker(int i) {
        return isHole(i) && crcs[i] == BlockLayout.MARKER;
    }

    /** Returns whether the entry is a hole that compaction or a deleted segment has left. */
    public boolean isRemoved(int i) {
        return isHole(i) && crcs[i] == BlockLayout.REMOVED;
    }

    /** Returns how many entries of deleted messages were scanned and skipped before the first entry. */
    public int skippedCount() {
        return skippedCount;
    }

    /** Counts the messages from entry {@code begin} on whose positions ascend by one, as those of a batch do. */
    int countConsecutive(int begin, long firstPosition) {
        int end = begin;
        while (end < count && sizes[end] != 0 && positions[end] == firstPosition + end - begin) {
            end++;
        }
        return end - begin;
    }

    void begin(long offset) {
        firstOffset = offset;
        skippedCount = 0;
        count = 0;
    }

    void skipped(int entryCount) {
        skippedCount = entryCount;
    }

    /**
     * Appends index entries from a block. Stops at the first entry whose log position is at or after the end of the
     * range. Entries whose position is deleted become holes.
     *
     * @param index buffer index of the first entry
     * @param wantedCount maximum number to copy; must fit into the remaining capacity
     * @return the number copied
     */
    int copyFrom(UnsafeBuffer block, int index, int wantedCount, Range range) {
        int at = index;
        int begin = count;
        for (int i = begin; i < begin + wantedCount; i++) {
            long position = block.getLong(at + BlockLayout.POSITION, ByteOrder.BIG_ENDIAN);
            if (position >= range.end()) {
                count = i;
                return i - begin;
            }
            positions[i] = position;
            boolean isDeleted = range.isDeleted(position);
            sizes[i] = isDeleted ? 0 : block.getInt(at + BlockLayout.SIZE, ByteOrder.BIG_ENDIAN);
            crcs[i] = isDeleted ? BlockLayout.REMOVED : block.getInt(at + BlockLayout.CRC, ByteOrder.BIG_ENDIAN);
            tagHashes[i] = block.getInt(at + BlockLayout.TAG_HASH, ByteOrder.BIG_ENDIAN);
            at += BlockLayout.ENTRY_BYTES;
        }
        count = begin + wantedCount;
        return wantedCount;
    }

    void add(long position, int size, int crc, int tagHash) {
        positions[count] = position;
        sizes[count] = size;
        crcs[count] = crc;
        tagHashes[count++] = tagHash;
    }

    /** Adds messages of one batch, whose positions and checksums ascend by one. */
    void addRun(long position, int size, int crc, int tagHash, int runCount) {
        int begin = count;
        for (int i = 0; i < runCount; i++) {
            positions[begin + i] = position + i;
            crcs[begin + i] = crc + i;
        }
        count += runCount;
        Arrays.fill(sizes, begin, count, size);
        Arrays.fill(tagHashes, begin, count, tagHash);
    }

    void truncate(long endOffset) {
        if (endOffset < firstOffset + count) {
            count = (int) Math.max(0, endOffset - firstOffset);
        }
    }

    void makeHoles(long fromOffset, long endOffset) {
        Arrays.fill(sizes, (int) (fromOffset - firstOffset), (int) (endOffset - firstOffset), 0);
    }

    private int checkIndex(int i) {
        if (i >= count) {
            throw new IndexOutOfBoundsException("entry " + i + " of " + count);
        }
        return i;
    }

    @Override
    public String toString() {
        return "IndexEntries[" + firstOffset + "+" + count + " at " + Arrays.toString(Arrays.copyOf(positions, count))
                + "]";
    }
}
