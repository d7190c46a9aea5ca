package io.ternmq.log.index;

import java.nio.ByteBuffer;
import java.util.BitSet;
import org.agrona.DirectBuffer;

/**
 * Messages that compaction removes from a queue. Their offsets become holes. The layout in the log is:
 * <pre>
 *   queue number 4 · first offset 8 · one bit for each offset from there on, lowest bit of a byte first
 * </pre>
 *
 * @param offsets relative to the first offset; must not be changed
 */
public record Removal(int queueNo, long firstOffset, BitSet offsets) {
    /** The record's kind in the log. */
    public static final int KIND = 130;

    /** The longest range of offsets, which bounds the time that applying the record takes. */
    public static final int OFFSETS_MAX = 1 << 15;

    private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES;

    public static Removal decode(DirectBuffer buffer, int index, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(index, bytes);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new Removal(in.getInt(), in.getLong(), BitSet.valueOf(in));
    }

    public byte[] encode() {
        byte[] bits = offsets.toByteArray();
        return ByteBuffer.allocate(HEADER_BYTES + bits.length)
                .putInt(queueNo)
                .putLong(firstOffset)
                .put(bits)
                .array();
    }

    @Override
    public String toString() {
        return "Removal[queueNo=" + queueNo + ", firstOffset=" + firstOffset + ", count=" + offsets.cardinality() + "]";
    }
}
