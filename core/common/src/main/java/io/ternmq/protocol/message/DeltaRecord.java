package io.ternmq.protocol.message;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A flyweight over a delta of a {@linkplain RecordBatchLayout batch}. The accessors are valid after a successful
 * {@link #parse}. Not thread-safe.
 */
public final class DeltaRecord {
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int beginIndex;
    private int at;
    private int limit;
    private boolean isMalformed;

    private long offsetDelta;
    private long positionDelta;
    private long bornTimeDelta;
    private long storeTimeDelta;
    private long preparedPositionDelta;
    private int bornHostIndex;
    private int bornHostLength;
    private int prefixLength;
    private int suffixLength;
    private int ownLength;
    private int bodyLength;

    /**
     * Parses untrusted bytes. Never reads at or after {@code newLimit}.
     *
     * @return whether a well-formed delta begins at the index and ends by the limit
     */
    public boolean parse(DirectBuffer newBuffer, int index, int newLimit) {
        if (index >= newLimit || !RecordBatchLayout.isDelta(newBuffer, index)) {
            return false;
        }
        buffer = newBuffer;
        limit = newLimit;
        beginIndex = index;
        at = index + 1;
        isMalformed = false;
        int marker = newBuffer.getByte(index);
        offsetDelta = signed();
        positionDelta = signed();
        bornTimeDelta = (marker & RecordBatchLayout.HAS_BORN_TIME) == 0 ? 0 : signed();
        storeTimeDelta = (marker & RecordBatchLayout.HAS_STORE_TIME) == 0 ? 0 : signed();
        preparedPositionDelta = (marker & RecordBatchLayout.HAS_PREPARED_POSITION) == 0 ? 0 : signed();
        bornHostIndex = at;
        bornHostLength = (marker & RecordBatchLayout.HAS_BORN_HOST) == 0 ? 0 : MessageRecordLayout.HOST_BYTES_IPV4;
        at += bornHostLength;
        prefixLength = length(MessageRecordLayout.PROPERTIES_BYTES_MAX);
        suffixLength = length(MessageRecordLayout.PROPERTIES_BYTES_MAX - prefixLength);
        ownLength = length(MessageRecordLayout.PROPERTIES_BYTES_MAX - prefixLength - suffixLength);
        bodyLength = length(MessageRecordLayout.BODY_BYTES_MAX);
        return !isMalformed && ownLength + bodyLength <= limit - at;
    }

    private int length(int max) {
        long value = unsigned();
        if (value < 0 || value > max) {
            isMalformed = true;
            return 0;
        }
        return (int) value;
    }

    private long signed() {
        long zigzag = unsigned();
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    private long unsigned() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && at < limit; shift += 7) {
            byte next = buffer.getByte(at++);
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        isMalformed = true;
        return 0;
    }

    /** Returns whether the delta can be applied to a base whose born host and properties have these sizes in bytes. */
    public boolean fits(int baseBornHostBytes, int basePropertiesBytes) {
        return prefixLength + suffixLength <= basePropertiesBytes
                && (bornHostLength == 0 || bornHostLength == baseBornHostBytes);
    }

    /** The buffer that all indexes refer to. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Returns the message's queue offset minus the base's. */
    public long offsetDelta() {
        return offsetDelta;
    }

    /** Returns the message's log position minus the base's. */
    public long positionDelta() {
        return positionDelta;
    }

    /** Returns the producer's timestamp minus the base's, in milliseconds. */
    public long bornTimeDelta() {
        return bornTimeDelta;
    }

    /** Returns the broker's timestamp minus the base's, in milliseconds. */
    public long storeTimeDelta() {
        return storeTimeDelta;
    }

    public long preparedPositionDelta() {
        return preparedPositionDelta;
    }

    int bornHostIndex() {
        return bornHostIndex;
    }

    int bornHostLength() {
        return bornHostLength;
    }

    /** Returns how many bytes at the start of the properties are the base's. */
    public int prefixLength() {
        return prefixLength;
    }

    /** Returns how many bytes at the end of the properties are the base's. */
    public int suffixLength() {
        return suffixLength;
    }

    /** Returns the index of the properties' bytes between prefix and suffix. */
    public int ownIndex() {
        return at;
    }

    public int ownLength() {
        return ownLength;
    }

    public int bodyIndex() {
        return at + ownLength;
    }

    public int bodyLength() {
        return bodyLength;
    }

    int beginIndex() {
        return beginIndex;
    }

    /** Returns the index after the delta. */
    public int endIndex() {
        return at + ownLength + bodyLength;
    }
}
