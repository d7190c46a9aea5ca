package io.ternmq.protocol.message;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.UnsafeApi;
import org.jspecify.annotations.Nullable;

/**
 * Writes message records as {@linkplain RecordBatchLayout batches}. A delta is always at least eight bytes shorter than
 * its full record. Reusable; not thread-safe.
 */
public final class RecordBatchWriter {
    private static final long ARRAY_START = UnsafeApi.arrayBaseOffset(byte[].class);

    private final BatchBase base = new BatchBase();
    private boolean hasBase;

    // The current record and the output. Two bounds checks cover all accesses to them, because checking each access
    // would double the cost of a small record.
    private byte @Nullable [] src;
    private long record;
    private byte @Nullable [] dst;
    private long out;

    /**
     * Writes a record as a delta or, if it does not fit the current base, in full as the next base.
     *
     * @param into must have {@code length} bytes available at {@code at}
     * @return the number of bytes written
     */
    public int write(DirectBuffer from, int index, int length, MutableDirectBuffer into, int at) {
        int written = writeDelta(from, index, length, into, at);
        if (written > 0) {
            return written;
        }
        into.putBytes(at, from, index, length);
        begin(from, index, length);
        return length;
    }

    /**
     * Makes a record the base of the following deltas. A record with a compressed body begins no batch, so that readers
     * can use a delta's body as it is.
     */
    public void begin(DirectBuffer from, int index, int length) {
        hasBase = base.load(from, index, length) && (intAt(MessageRecordLayout.SYS_FLAG) & SysFlag.COMPRESSED) == 0;
    }

    private int intAt(int field) {
        return (int) (base.longAt(field) >>> Integer.SIZE);
    }

    /**
     * Copies a delta of the same log, if its base is the current base.
     *
     * @param into must have as many bytes available at {@code at} as the full record has
     * @return the number of bytes written; 0 if the delta has another base
     */
    public int copy(DeltaRecord delta, long basePosition, MutableDirectBuffer into, int at) {
        if (!hasBase || base.longAt(MessageRecordLayout.PHYSICAL_OFFSET) != basePosition) {
            return 0;
        }
        int bytes = delta.endIndex() - delta.beginIndex();
        into.putBytes(at, delta.buffer(), delta.beginIndex(), bytes);
        return bytes;
    }

    /** Makes the next record be written in full. */
    public void end() {
        hasBase = false;
    }

    /** Returns the {@linkplain BatchBase#checksum checksum} of the current base. */
    public int baseChecksum() {
        return base.checksum();
    }

    /**
     * Writes a record as a delta. The two ranges must not overlap.
     *
     * @param into must have {@code length} bytes available at {@code at}
     * @return the number of bytes written; 0 if the record does not fit the current base
     */
    public int writeDelta(DirectBuffer from, int index, int length, MutableDirectBuffer into, int at) {
        from.boundsCheck(index, length);
        into.boundsCheck(at, length);
        if (!hasBase || length < base.propertiesAt) {
            return 0;
        }
        src = from.byteArray();
        record = from.addressOffset() + index;
        int bodyBytes = UnsafeApi.getIntUnaligned(src, record + base.bodyAt - Integer.BYTES, true);
        int propertiesBytes = length - base.propertiesAt - bodyBytes;
        if (bodyBytes < 0
                || bodyBytes > MessageRecordLayout.BODY_BYTES_MAX
                || propertiesBytes < 0
                || propertiesBytes > MessageRecordLayout.PROPERTIES_BYTES_MAX
                || !sharesFields(bodyBytes)) {
            return 0;
        }
        boolean hasBornHost = !isShared(MessageRecordLayout.BORN_HOST, 0, base.bornHostBytes);
        if (hasBornHost && base.bornHostBytes != MessageRecordLayout.HOST_BYTES_IPV4) {
            return 0;
        }
        dst = into.byteArray();
        long begin = into.addressOffset() + at;
        out = begin;
        writeFields(hasBornHost);
        writeContent(length, bodyBytes, propertiesBytes);
        return (int) (out - begin);
    }

    private boolean sharesFields(int bodyBytes) {
        int storeHostAt = base.storeTimeAt + Long.BYTES;
        return difference(MessageRecordLayout.QUEUE_ID, 0) == 0 // and the flag
                && (int) difference(MessageRecordLayout.MAGIC, 0) == 0
                && (int) difference(MessageRecordLayout.SYS_FLAG, 0) == 0
                && isShared(storeHostAt, 0, base.preparedAt - storeHostAt) // and the retry count
                && isShared(base.bodyAt, bodyBytes, base.propertiesAt - Short.BYTES - base.bodyAt); // the topic
    }

    private void writeFields(boolean hasBornHost) {
        long markerAt = out++;
        writeSigned(delta(MessageRecordLayout.QUEUE_OFFSET));
        writeSigned(delta(MessageRecordLayout.PHYSICAL_OFFSET));
        int marker = RecordBatchLayout.MARKER;
        marker |= writeOptional(MessageRecordLayout.BORN_TIMESTAMP, RecordBatchLayout.HAS_BORN_TIME);
        marker |= writeOptional(base.storeTimeAt, RecordBatchLayout.HAS_STORE_TIME);
        marker |= writeOptional(base.preparedAt, RecordBatchLayout.HAS_PREPARED_POSITION);
        if (hasBornHost) {
            marker |= RecordBatchLayout.HAS_BORN_HOST;
            copy(record + MessageRecordLayout.BORN_HOST, MessageRecordLayout.HOST_BYTES_IPV4);
        }
        UnsafeApi.putByte(dst, markerAt, (byte) marker);
    }

    private void writeContent(int length, int bodyBytes, int propertiesBytes) {
        int sharedMax = Math.min(propertiesBytes, base.propertiesBytes());
        int prefixBytes = commonPrefix(base.propertiesAt, bodyBytes, sharedMax);
        int suffixBytes = commonSuffix(length - base.sharedBytes, sharedMax - prefixBytes);
        int ownBytes = propertiesBytes - prefixBytes - suffixBytes;
        writeUnsigned(prefixBytes);
        writeUnsigned(suffixBytes);
        writeUnsigned(ownBytes);
        writeUnsigned(bodyBytes);
        copy(record + length - suffixBytes - ownBytes, ownBytes);
        copy(record + base.bodyAt, bodyBytes);
    }

    private void copy(long from, int bytes) {
        if (bytes > Long.BYTES) {
            UnsafeApi.copyMemory(src, from, dst, out, bytes);
        } else {
            for (int i = 0; i < bytes; i++) {
                UnsafeApi.putByte(dst, out + i, UnsafeApi.getByte(src, from + i));
            }
        }
        out += bytes;
    }

    private long delta(int field) {
        return UnsafeApi.getLongUnaligned(src, record + field, true) - base.longAt(field);
    }

    /** Returns the field's bit if the field was written, or else 0. */
    private int writeOptional(int field, int bit) {
        long delta = delta(field);
        if (delta == 0) {
            return 0;
        }
        writeSigned(delta);
        return bit;
    }

    private void writeSigned(long value) {
        writeUnsigned((value << 1) ^ (value >> (Long.SIZE - 1)));
    }

    private void writeUnsigned(long value) {
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            UnsafeApi.putByte(dst, out++, (byte) (rest | 0x80));
        }
        UnsafeApi.putByte(dst, out++, (byte) rest);
    }

    private boolean isShared(int at, int shift, int bytes) {
        return commonPrefix(at, shift, bytes) == bytes;
    }

    /** Compares the base's shared bytes from {@code at} with the record's from {@code at + shift}. */
    private int commonPrefix(int at, int shift, int bytesMax) {
        int done = 0;
        for (; done <= bytesMax - Long.BYTES; done += Long.BYTES) {
            long different = difference(at + done, shift);
            if (different != 0) {
                return done + EightBytes.first(different);
            }
        }
        if (done == bytesMax) {
            return done;
        }
        // Read the last few bytes with the ones before them, which both sides have, and shift those out.
        long different = difference(at + bytesMax - Long.BYTES, shift) >>> (Byte.SIZE * (done + Long.BYTES - bytesMax));
        return Math.min(bytesMax, done + EightBytes.first(different));
    }

    /** Compares the ends of the base and the record, which is {@code shift} bytes longer than the shared bytes. */
    private int commonSuffix(int shift, int bytesMax) {
        for (int done = 0; done < bytesMax; done += Long.BYTES) {
            long different = difference(base.sharedBytes - done - Long.BYTES, shift);
            if (different != 0) {
                return Math.min(bytesMax, done + Long.numberOfLeadingZeros(different) / Byte.SIZE);
            }
        }
        return bytesMax;
    }

    /** Returns the XOR of eight bytes of both sides. The first byte is the least significant. */
    private long difference(int at, int shift) {
        return UnsafeApi.getLongUnaligned(src, record + at + shift, false)
                ^ UnsafeApi.getLongUnaligned(base.shared, ARRAY_START + at, false);
    }
}
