package io.ternmq.protocol.message;

import static java.nio.ByteOrder.BIG_ENDIAN;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A copy of what the deltas of a {@linkplain RecordBatchLayout batch} share: its base record without the body.
 * Reusable; not thread-safe.
 */
public final class BatchBase {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, BIG_ENDIAN);

    private final MessageRecord record = new MessageRecord();
    private final CRC32 bodyCrc = new CRC32();
    private final CRC32C sharedCrc = new CRC32C();
    private final UnsafeBuffer expandedView = new UnsafeBuffer(0, 0);
    private byte[] expanded = {};

    /** The fields before the body, and then those after it. The indexes below refer to this array. */
    byte[] shared = {};

    int sharedBytes;
    int bornHostBytes;
    int storeTimeAt;
    int preparedAt;
    /** Where the body was, and where the topic's length is. */
    int bodyAt;

    int propertiesAt;

    /**
     * Copies the shared parts of a record.
     *
     * @return false if the bytes are a wide or malformed record; the earlier base is then kept
     */
    public boolean load(DirectBuffer buffer, int index, int length) {
        if (record.wrap(buffer, index, length).validate() != null || record.isWide()) {
            return false;
        }
        int sysFlag = record.sysFlag();
        int bodyBytes = record.bodyLength();
        bornHostBytes = MessageRecordLayout.bornHostBytes(sysFlag);
        storeTimeAt = MessageRecordLayout.storeTimestamp(sysFlag);
        preparedAt = MessageRecordLayout.preparedTransactionOffset(sysFlag);
        bodyAt = record.bodyIndex() - index;
        propertiesAt = record.propertiesIndex() - index - bodyBytes;
        sharedBytes = length - bodyBytes;
        if (shared.length < sharedBytes) {
            shared = new byte[sharedBytes];
        }
        buffer.getBytes(index, shared, 0, bodyAt);
        buffer.getBytes(index + bodyAt + bodyBytes, shared, bodyAt, sharedBytes - bodyAt);
        return true;
    }

    /** Returns the CRC-32C of the shared parts. */
    public int checksum() {
        sharedCrc.reset();
        sharedCrc.update(shared, 0, sharedBytes);
        return (int) sharedCrc.getValue();
    }

    int propertiesBytes() {
        return sharedBytes - propertiesAt;
    }

    long longAt(int field) {
        return (long) LONG.get(shared, field);
    }

    /** Returns the length of a delta's full record, or -1 if the delta does not fit this base. */
    public int fullLength(DeltaRecord delta) {
        return delta.fits(bornHostBytes, propertiesBytes())
                ? propertiesAt + delta.prefixLength() + delta.ownLength() + delta.suffixLength() + delta.bodyLength()
                : -1;
    }

    /**
     * Writes the full record of a delta to the start of {@link #expanded}.
     *
     * @return the record's length, or -1 if the delta does not fit this base
     */
    public int expand(DeltaRecord delta) {
        int length = fullLength(delta);
        if (length < 0) {
            return -1;
        }
        int bodyBytes = delta.bodyLength();
        int propertiesBytes = length - propertiesAt - bodyBytes;
        if (expanded.length < length) {
            expanded = new byte[Math.max(length, 2 * expanded.length)];
            expandedView.wrap(expanded);
        }
        byte[] out = expanded;
        System.arraycopy(shared, 0, out, 0, bodyAt);
        delta.buffer().getBytes(delta.bodyIndex(), out, bodyAt, bodyBytes);
        expandFields(delta, length);
        int ownAt = propertiesAt + bodyBytes + delta.prefixLength();
        System.arraycopy(shared, bodyAt, out, bodyAt + bodyBytes, ownAt - bodyAt - bodyBytes);
        out[propertiesAt + bodyBytes - 2] = (byte) (propertiesBytes >>> Byte.SIZE);
        out[propertiesAt + bodyBytes - 1] = (byte) propertiesBytes;
        delta.buffer().getBytes(delta.ownIndex(), out, ownAt, delta.ownLength());
        int suffixBytes = delta.suffixLength();
        System.arraycopy(shared, sharedBytes - suffixBytes, out, length - suffixBytes, suffixBytes);
        return length;
    }

    private void expandFields(DeltaRecord delta, int length) {
        bodyCrc.reset();
        bodyCrc.update(expanded, bodyAt, delta.bodyLength());
        INT.set(expanded, MessageRecordLayout.TOTAL_SIZE, length);
        INT.set(expanded, MessageRecordLayout.BODY_CRC, (int) bodyCrc.getValue() & Integer.MAX_VALUE);
        INT.set(expanded, bodyAt - Integer.BYTES, delta.bodyLength());
        add(MessageRecordLayout.QUEUE_OFFSET, delta.offsetDelta());
        add(MessageRecordLayout.PHYSICAL_OFFSET, delta.positionDelta());
        add(MessageRecordLayout.BORN_TIMESTAMP, delta.bornTimeDelta());
        add(storeTimeAt, delta.storeTimeDelta());
        add(preparedAt, delta.preparedPositionDelta());
        if (delta.bornHostLength() > 0) {
            delta.buffer().getBytes(delta.bornHostIndex(), expanded, MessageRecordLayout.BORN_HOST, bornHostBytes);
        }
    }

    private void add(int field, long difference) {
        LONG.set(expanded, field, longAt(field) + difference);
    }

    /** Returns the buffer that holds the result of the last {@link #expand}. */
    public DirectBuffer expanded() {
        return expandedView;
    }
}
