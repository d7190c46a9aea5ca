package io.ternmq.log.index;

/**
 * The size field of an index entry. For a full record it is the record's size. A delta of a batch has two sizes:
 * <pre>
 *   0 (1 bit) · 1 (1 bit) · size of its full record (15 bits) · size in the log (15 bits)
 * </pre>
 * A message of a stored batch describes the batch. Since a batch has its own checksum, it also uses the CRC field:
 * <pre>
 *   size   001 (3 bits) · logarithm of the messages' mean size (6 bits) · size of the batch in the log (23 bits)
 *   CRC    message count (16 bits) · this message's number (16 bits)
 * </pre>
 */
public final class IndexedSize {
    private static final int DELTA = 1 << 30;
    private static final int SIZE_BITS = 15;
    private static final int SIZE_MASK = (1 << SIZE_BITS) - 1;

    private static final int BATCHED = 1 << 29;
    private static final int BATCH_SIZE_BITS = 23;
    private static final int MEAN_CODE_MAX = 63;

    private IndexedSize() {}

    public static int ofBatch(int meanBytes, int storedBytes) {
        int code = 0;
        while (code < MEAN_CODE_MAX && meanBytes(code) < meanBytes) {
            code++;
        }
        return BATCHED | code << BATCH_SIZE_BITS | storedBytes;
    }

    /** Four steps for each power of two, from 128 bytes. */
    private static int meanBytes(int code) {
        return (4 + code % 4) << (5 + code / 4);
    }

    public static boolean isBatched(int size) {
        return (size & (DELTA | BATCHED)) == BATCHED;
    }

    /** Returns the CRC field of a batch's message. */
    public static int batchWord(int count, int index) {
        return count << Short.SIZE | index;
    }

    /** Returns the message's number within its record, which is also its distance from the record's position. */
    public static int indexInRecord(int size, int crc) {
        return isBatched(size) ? crc & 0xFFFF : 0;
    }

    public static int countInRecord(int size, int crc) {
        return isBatched(size) ? crc >>> Short.SIZE : 1;
    }

    public static int ofDelta(int fullBytes, int storedBytes) {
        return DELTA | fullBytes << SIZE_BITS | storedBytes;
    }

    public static boolean isDelta(int size) {
        return (size & DELTA) != 0;
    }

    /** Returns the size of the record that readers get; an estimate for a message of a batch. */
    public static int fullBytes(int size) {
        if (isBatched(size)) {
            return meanBytes(size >>> BATCH_SIZE_BITS & MEAN_CODE_MAX);
        }
        return isDelta(size) ? size >>> SIZE_BITS & SIZE_MASK : size;
    }

    /** Returns the bytes that the record takes in the log. */
    public static int storedBytes(int size) {
        if (isBatched(size)) {
            return size & ((1 << BATCH_SIZE_BITS) - 1);
        }
        return isDelta(size) ? size & SIZE_MASK : size;
    }
}
