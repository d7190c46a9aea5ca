package io.ternmq.log.index;

/**
 * Byte layout of a block file, big-endian. If recovery finds an entry with a wrong check value, the files are rebuilt
 * from the log. The record that an entry points to is verified when it is read.
 * <pre>
 *   file:   magic u32 | format u16 | block size u16 | file number u32 | 0 u32 | generation u64 | 0 ... 64 | blocks | 0 ...
 *   block:  owner + 1 u32 | ordinal, low half u32 | entries
 *   entry:  0               8       12      16      20      24
 *           +---------------+-------+-------+-------+-------+
 *           |   position    | size  |  CRC  |  tag  | check |
 *           +---------------+-------+-------+-------+-------+
 * </pre>
 * The size is an {@link IndexedSize}.
 * An entry of size 0 is a hole; its position is between those of its neighbours. In a queue with moved messages,
 * positions are unordered and a hole's position is 0. A message that compaction has removed leaves a hole that keeps
 * its position, and has {@link #REMOVED} as its CRC.
 */
final class BlockLayout {
    static final int MAGIC = 0x54584249;
    static final short FORMAT = 2;

    static final int REMOVED = -1;

    /** The CRC of a transaction marker's hole, which tells it from a lost message. */
    static final int MARKER = -2;

    static final int FILE_MAGIC = 0;
    static final int FILE_FORMAT = 4;
    static final int FILE_BLOCK_SIZE = 6;
    static final int FILE_NUMBER = 8;
    static final int FILE_GENERATION = 16;
    static final int FILE_HEADER_BYTES = 64;

    static final int BLOCK_OWNER = 0;
    static final int BLOCK_HEADER_BYTES = 8;

    static final int POSITION = 0;
    static final int SIZE = POSITION + Long.BYTES;
    static final int CRC = SIZE + Integer.BYTES;
    static final int TAG_HASH = CRC + Integer.BYTES;
    static final int CHECK = TAG_HASH + Integer.BYTES;
    static final int ENTRY_BYTES = CHECK + Integer.BYTES;

    private static final int PAGE_BYTES = 4096;
    /** The hash multiplier. It is odd, so that different inputs give different products. */
    private static final long MIX = 0x9e37_79b9_7f4a_7c15L;

    private BlockLayout() {}

    static int blockBytes(int entryCount) {
        return BLOCK_HEADER_BYTES + entryCount * ENTRY_BYTES;
    }

    static int fileBytes(int blocksBytes) {
        return (FILE_HEADER_BYTES + blocksBytes + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
    }

    /** Returns an entry's check value. The value is non-zero for an all-zero entry, so lost writes are detected. */
    static int check(long position, int size, int crc, int tagHash) {
        long mixed = (position ^ MIX) * MIX;
        mixed = (mixed ^ (mixed >>> 32) ^ size) * MIX;
        mixed = (mixed ^ (mixed >>> 32) ^ crc) * MIX;
        mixed = (mixed ^ (mixed >>> 32) ^ tagHash) * MIX;
        return (int) (mixed >>> 32);
    }

    /**
     * Returns the owner tag that is stored in a block's first eight bytes. The tag is never 0, because 0 marks an
     * unused block.
     */
    static long owner(int queueNo, long ordinal) {
        return (queueNo + 1L) << 32 | (ordinal & 0xffff_ffffL);
    }

    /** Returns -1 for an unused block. */
    static int queueNoOf(long owner) {
        return (int) (owner >>> 32) - 1;
    }

    /** Completes the tag's half of an ordinal from another ordinal of the same queue. */
    static long ordinalOf(long owner, long nearOrdinal) {
        return nearOrdinal + (int) (owner - nearOrdinal);
    }
}
