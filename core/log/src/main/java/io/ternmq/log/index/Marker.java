package io.ternmq.log.index;

import static java.nio.ByteOrder.BIG_ENDIAN;

import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;

/**
 * The end of a transaction in one queue. As in Kafka, it takes an offset, which readers see as a hole. The layout is:
 * <pre>
 *   queue number 4 · offset 8
 * </pre>
 */
public record Marker(int queueNo, long offset) {
    /** The record's kind in the log. */
    public static final int KIND = 131;

    public static final int BYTES = Integer.BYTES + Long.BYTES;

    public static Marker decode(DirectBuffer buffer, int index) {
        return new Marker(buffer.getInt(index, BIG_ENDIAN), buffer.getLong(index + Integer.BYTES, BIG_ENDIAN));
    }

    public byte[] encode() {
        return ByteBuffer.allocate(BYTES).putInt(queueNo).putLong(offset).array();
    }
}
