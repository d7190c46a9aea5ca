package io.ternmq.log.entry;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.protocol.message.RecordBatchWriter;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Turns a command's consecutive messages of one queue into a {@linkplain io.ternmq.protocol.message.RecordBatchLayout
 * record batch}. A message without a successor costs nothing. Writer thread only.
 */
public final class RecordBatchBuilder {
    /** Larger records are stored in full, because they would gain too little for the cost of expanding them. */
    public static final int RECORD_BYTES_MAX = 1024;

    /** The most messages of a batch, and so the most that one corrupt base can cost. */
    public static final int COUNT_MAX = 256;

    private final RecordBatchWriter writer = new RecordBatchWriter();
    private final UnsafeBuffer record = new UnsafeBuffer(new byte[RECORD_BYTES_MAX]);

    private int count;
    private int kind;
    private int queueNo;
    private long baseOffset;
    private int baseTagHash;
    private int baseAt;
    private int baseBytes;
    private int baseChecksum;

    /** Begins a batch with a record that was stored in full. */
    public void begin(int newKind, int newQueueNo, long offset, int tagHash, int at, int length) {
        count = length <= RECORD_BYTES_MAX ? 1 : 0;
        kind = newKind;
        queueNo = newQueueNo;
        baseOffset = offset;
        baseTagHash = tagHash;
        baseAt = at;
        baseBytes = length;
    }

    public void end() {
        count = 0;
    }

    public int baseTagHash() {
        return baseTagHash;
    }

    /**
     * Replaces a full record with its delta and the base's checksum, if it continues the batch.
     *
     * @param buffer holds the record and the base
     * @return the record's new length, or 0 if the record is unchanged
     */
    public int shorten(int recordKind, int recordQueueNo, long offset, UnsafeBuffer buffer, int at, int length) {
        boolean continues = count > 0
                && count < COUNT_MAX
                && length <= RECORD_BYTES_MAX
                && recordKind == kind
                && recordQueueNo == queueNo
                && offset == baseOffset + count;
        if (!continues) {
            return 0;
        }
        if (count == 1) {
            writer.begin(buffer, baseAt, baseBytes);
            baseChecksum = writer.baseChecksum();
        }
        record.putBytes(0, buffer, at, length);
        int deltaBytes = writer.writeDelta(record, 0, length, buffer, at);
        if (deltaBytes == 0) {
            return 0;
        }
        buffer.putInt(at + deltaBytes, baseChecksum, BIG_ENDIAN);
        count++;
        return deltaBytes + DeltaExpander.BASE_CHECKSUM_BYTES;
    }
}
