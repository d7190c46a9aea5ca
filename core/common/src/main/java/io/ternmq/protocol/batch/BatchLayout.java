package io.ternmq.protocol.batch;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The positions of the fields in the header of Kafka's record batch, version 2. */
public final class BatchLayout {

    public static final int BASE_OFFSET = 0;
    public static final int LENGTH = 8;
    public static final int LEADER_EPOCH = 12;
    public static final int MAGIC = 16;
    public static final int CRC = 17;
    public static final int ATTRIBUTES = 21;
    public static final int LAST_OFFSET_DELTA = 23;
    public static final int BASE_TIMESTAMP = 27;
    public static final int MAX_TIMESTAMP = 35;
    public static final int PRODUCER_ID = 43;
    public static final int PRODUCER_EPOCH = 51;
    public static final int BASE_SEQUENCE = 53;
    public static final int COUNT = 57;
    public static final int RECORDS = 61;

    public static final byte VERSION = 2;

    /** The attribute bits. */
    public static final int COMPRESSION_MASK = 0x07;

    public static final int LOG_APPEND_TIME = 0x08;
    public static final int TRANSACTIONAL = 0x10;
    public static final int CONTROL = 0x20;

    private BatchLayout() {}

    /** Returns the checksum of the batch that fills the buffer from index 0. */
    public static int crc(ByteBuffer batch) {
        var crc = new CRC32C();
        crc.update(batch.slice(ATTRIBUTES, batch.limit() - ATTRIBUTES));
        return (int) crc.getValue();
    }
}
