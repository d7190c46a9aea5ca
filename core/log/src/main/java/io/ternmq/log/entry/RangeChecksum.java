package io.ternmq.log.entry;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Allocation-free CRC-32C over buffer ranges. Not thread-safe. */
public final class RangeChecksum {
    private final CRC32C crc = new CRC32C();

    public int of(ByteBuffer buffer, int index, int length) {
        crc.reset();
        update(buffer, index, length);
        return (int) crc.getValue();
    }

    /** Returns the CRC of the concatenation of two ranges. */
    public int of(ByteBuffer buffer, int index, int length, int secondIndex, int secondLength) {
        crc.reset();
        update(buffer, index, length);
        update(buffer, secondIndex, secondLength);
        return (int) crc.getValue();
    }

    private void update(ByteBuffer buffer, int index, int length) {
        int position = buffer.position();
        int limit = buffer.limit();
        buffer.limit(index + length).position(index);
        crc.update(buffer);
        buffer.limit(limit).position(position);
    }
}
