package io.ternmq.log.index;

import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;

/**
 * The copy of a {@link Marker}, with the fields that the original takes from its log entry. The layout is:
 * <pre>
 *   queue number 4 · offset 8 · producer id 8 · is a commit 1 · time 8
 * </pre>
 */
public record MovedMarker(int queueNo, long offset, long producerId, boolean isCommit, long timeMs) {
    /** The record's kind in the log. */
    public static final int KIND = 132;

    public static final int BYTES = Marker.BYTES + Long.BYTES + 1 + Long.BYTES;

    public static MovedMarker decode(DirectBuffer buffer, int index) {
        ByteBuffer in = ByteBuffer.allocate(BYTES);
        buffer.getBytes(index, in.array());
        return new MovedMarker(in.getInt(), in.getLong(), in.getLong(), in.get() != 0, in.getLong());
    }

    public byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putInt(queueNo)
                .putLong(offset)
                .putLong(producerId)
                .put((byte) (isCommit ? 1 : 0))
                .putLong(timeMs)
                .array();
    }
}
