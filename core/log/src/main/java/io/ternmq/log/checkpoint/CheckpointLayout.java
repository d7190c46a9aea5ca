package io.ternmq.log.checkpoint;

/**
 * Byte layout of a checkpoint file, big-endian.
 * <pre>
 *   header    magic 4 · format 4 · log id 8 · replay position 8 · entry index 8 · previous checksum 4 · time 8 ·
 *             log start position 8 · CRC-32C of these 4
 *   slice     owner 4 · number 4 · stamp 8 · length 4 · CRC-32C of these 4 · CRC-32C of the bytes 4 · bytes
 *   …
 *   trailer   owner 0 4 · slice count 4 · position 8 · file size including the trailer 8 · CRC-32C of all
 *             slice checksums, in order 4 · CRC-32C of these 4
 * </pre>
 * Appends continue while slices are written. Each slice (section) therefore has a stamp: the log position up to which
 * it includes records. Replay begins at the lowest stamp.
 */
public final class CheckpointLayout {
    static final int MAGIC_VALUE = 0x54454350; // "TECP"
    static final int FORMAT_PLAIN = 1;
    /** The same layout, for a log with record batches. Older versions refuse it, and so never misread the index. */
    static final int FORMAT_DELTAS = 2;
    /** The same layout, with the state of feature level 3. */
    static final int FORMAT_STORED_LEVEL = 3;

    /** The same layout, whose first slice is the {@link FreedSpace}. */
    static final int FORMAT_VALUE = 4;

    static final int MAGIC = 0;
    public static final int FORMAT = 4;
    static final int LOG_ID = 8;
    public static final int REPLAY_POSITION = 16;
    static final int ENTRY_INDEX = 24;
    static final int PREVIOUS_CHECKSUM = 32;
    static final int TIME = 36;
    static final int START_POSITION = 44;
    static final int HEADER_CHECKSUM = 52;
    public static final int HEADER_BYTES = 56;

    static final int OWNER = 0;
    static final int NUMBER = 4;
    static final int STAMP = 8;
    static final int LENGTH = 16;
    static final int SLICE_CHECKSUM = 20;
    static final int BYTES_CHECKSUM = 24;
    static final int SLICE_BYTES = 28;

    static final int END_SLICE_COUNT = 4;
    static final int END_POSITION = 8;
    static final int END_FILE_BYTES = 16;
    static final int END_SLICES_CHECKSUM = 24;
    static final int END_CHECKSUM = 28;
    static final int END_BYTES = 32;

    static final int OWNER_END = 0;
    static final int OWNER_QUEUES = 1;
    static final int OWNER_KEYS = 2;
    static final int OWNER_STATE = 3;
    static final int OWNER_LOG = 4;
    static final int OWNER_TIMES = 5;

    static final int SLICE_BYTES_MAX = 64 * 1024 * 1024;

    private CheckpointLayout() {}
}
