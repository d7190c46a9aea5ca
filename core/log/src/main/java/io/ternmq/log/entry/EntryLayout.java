package io.ternmq.log.entry;

/**
 * Byte layout of a log entry, big-endian.
 * <pre>
 *   0      4      6       8       12      16      20        28
 *   +------+------+-------+-------+-------+-------+---------+
 *   |magic |format|feature| total | table |records| log id  |
 *   |      |      | level | bytes | offset| count |         |
 *   +------+------+-------+-------+-------+-------+---------+
 *   28         36         44         52         60         64         68
 *   +----------+----------+----------+----------+----------+----------+
 *   | position |  entry   |   term   | time ms  | previous | checksum |
 *   |          |  index   |          |          | checksum |          |
 *   +----------+----------+----------+----------+----------+----------+
 *   68                              table offset                total bytes
 *   +---------------- … ------------+-------------- … -----------+
 *   | records, back to back         | table: one row per record  |
 *   +---------------- … ------------+-------------- … -----------+
 *   row: length 4 · CRC-32C 4 · kind 1 · destinations 1 · keys 1 · is a batch 1
 *        then for each destination: queue 4 · offset 8 · tag hash 4, and for each key: its hash 8
 *        then, for a batch, which has one destination and no keys: a {@link BatchRow}
 *
 *   row of a delta: 1 (1 bit) · has a tail (1 bit) · full length (15 bits) · length (15 bits) · CRC-32C 4
 *        then the tail: tag hash 4 · keys 1, and for each key: its hash 8
 * </pre>
 * The checksum is the CRC-32C of bytes 0 to 63 and the table. It thereby covers the records' CRCs and the previous
 * entry's checksum (0 for the first entry), and so the whole log up to here. The table comes last, because records
 * need their positions before the batch is complete. The log id is random, the term is 0 without replication, and the
 * time never decreases.
 *
 * <p>A {@linkplain io.ternmq.protocol.message.RecordBatchLayout delta} has the kind and queue of the row before it, and
 * the next offset. Without a tail it has its base's tag, and no keys.
 */
public final class EntryLayout {
    public static final int MAGIC_VALUE = 0x5445524E; // "TERN"
    /** Format 1 has the same layout but a different key hash function. */
    public static final int FORMAT_VALUE = 2;

    public static final int FEATURE_LEVEL_PLAIN = 1;
    public static final int FEATURE_LEVEL_DELTAS = 2;

    public static final int FEATURE_LEVEL_BATCHES = 3;

    /** The highest level, at which an entry begins a segment exactly if it has {@link #BEGINS_SEGMENT}. */
    public static final int FEATURE_LEVEL_VALUE = 4;

    /** A flag in the field of the feature level. */
    public static final int BEGINS_SEGMENT = 0x8000;

    public static final int MAGIC = 0;
    public static final int FORMAT = 4;
    public static final int FEATURE_LEVEL = 6;
    public static final int TOTAL_BYTES = 8;
    public static final int TABLE_OFFSET = 12;
    public static final int RECORD_COUNT = 16;
    public static final int LOG_ID = 20;
    public static final int POSITION = 28;
    public static final int ENTRY_INDEX = 36;
    public static final int TERM = 44;
    public static final int TIME = 52;
    public static final int PREVIOUS_CHECKSUM = 60;
    public static final int CHECKSUM = 64;
    public static final int HEADER_BYTES = 68;

    public static final int ROW_LENGTH = 0;
    public static final int ROW_CHECKSUM = 4;
    public static final int ROW_KIND = 8;
    static final int ROW_DESTINATIONS = 9;
    static final int ROW_KEYS = 10;
    static final int ROW_IS_BATCH = 11;
    public static final int ROW_BYTES = 12;

    static final int DELTA_HAS_TAIL = 1 << 30;
    public static final int DELTA_ROW_BYTES = 8;
    public static final int DELTA_ROW_TAG_HASH = 8;
    public static final int DELTA_ROW_KEYS = 12;
    public static final int DELTA_ROW_WITH_TAIL_BYTES = 13;

    public static final int DESTINATION_QUEUE = 0;
    public static final int DESTINATION_OFFSET = 4;
    public static final int DESTINATION_TAG_HASH = 12;
    public static final int DESTINATION_BYTES = 16;
    public static final int KEY_BYTES = 8;

    /** A row stores its destination count and key count in one byte each. */
    public static final int KEYS_MAX = 255;
    /** Maximum entry size: a 16 MiB command plus its table. */
    public static final int TOTAL_BYTES_MAX = 24 * 1024 * 1024;

    private EntryLayout() {}
}
