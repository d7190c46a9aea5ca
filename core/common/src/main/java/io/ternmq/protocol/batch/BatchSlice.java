package io.ternmq.protocol.batch;

import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.message.UniqueKeys;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.MutableDirectBuffer;

/**
 * Consecutive messages of a {@link StoredBatch} in a response to TernMQ's client, and a cursor over them. Reusable; not
 * thread-safe.
 * <pre>
 *   slice   the stored record · the number of its first message in the slice 2 · message count 2
 * </pre>
 */
public final class BatchSlice {
    public static final int RANGE_BYTES = 2 * Character.BYTES;

    /** A request for more messages than this may get fewer, so that its response ends with a whole batch. */
    public static final int EXACT_COUNT_MAX = 1_024;

    /** The buffers for a larger batch are not reused. */
    private static final int REUSED_BYTES_MAX = 512 << 10;

    /** A consumer decompresses at most this many times the messages that it gets. */
    private static final int EXCESS_FACTOR_MAX = 4;

    private final PropertiesEncoder encoder = new PropertiesEncoder();
    private final MessageFields fields = new MessageFields();
    private final Decompressor decompressor;
    private RecordCursor record = new RecordCursor(ByteBuffer.allocate(0));
    private BatchIds ids = new BatchIds("0".repeat(UniqueKeys.LENGTH), null);
    private byte[] batchBuffer = {};
    private byte[] recordsBuffer = {};
    private long baseTimestamp;
    private boolean isAppendTime;
    private int index;
    private int end;

    /** See {@link BatchCompression#records(ByteBuffer, byte[])}. */
    public interface Decompressor {
        ByteBuffer records(ByteBuffer batch, byte[] buffer);
    }

    public BatchSlice(Decompressor decompressor) {
        this.decompressor = decompressor;
    }

    /** Returns whether a slice of {@code count} messages is cheaper than single records. It is then also smaller. */
    public static boolean pays(int count, int batchCount, int batchBytes, int meanMessageBytes) {
        return count * EXCESS_FACTOR_MAX >= batchCount && batchBytes + RANGE_BYTES <= (long) count * meanMessageBytes;
    }

    public static void write(MessageRecord stored, long offset, int count, MutableDirectBuffer out, int at) {
        stored.placeAt(out, at);
        out.putChar(at + stored.length(), (char) (offset - stored.queueOffset()), ByteOrder.BIG_ENDIAN);
        out.putChar(at + stored.length() + Character.BYTES, (char) count, ByteOrder.BIG_ENDIAN);
    }

    /** Moves before the first message of the slice that begins with the record. */
    public void wrap(MessageRecord stored) {
        int at = stored.recordIndex() + stored.length();
        stored.buffer().boundsCheck(at, RANGE_BYTES);
        int first = stored.buffer().getChar(at, ByteOrder.BIG_ENDIAN);
        end = first + stored.buffer().getChar(at + Character.BYTES, ByteOrder.BIG_ENDIAN);
        int batchBytes = StoredBatch.batchBytes(stored);
        Objects.checkFromIndexSize(0, batchBytes, stored.bodyLength());
        batchBuffer = atLeast(batchBuffer, batchBytes);
        stored.buffer().getBytes(stored.bodyIndex(), batchBuffer, 0, batchBytes);
        ByteBuffer batch = ByteBuffer.wrap(batchBuffer, 0, batchBytes);
        if (BatchCompression.of(batch) != BatchCompression.NONE) {
            recordsBuffer =
                    atLeast(recordsBuffer, Math.min(StoredBatch.recordsBytes(stored), ProducedBatch.RECORDS_BYTES_MAX));
        }
        record = new RecordCursor(decompressor.records(batch, recordsBuffer));
        ids = new BatchIds(StoredBatch.firstId(stored), StoredBatch.trailer(stored));
        isAppendTime = (stored.sysFlag() & SysFlag.APPEND_TIME) != 0;
        baseTimestamp = isAppendTime ? stored.storeTimestamp() : batch.getLong(BatchLayout.BASE_TIMESTAMP);
        for (int i = 0; i < first; i++) {
            record.skipRecord();
        }
        index = first - 1;
    }

    private static byte[] atLeast(byte[] buffer, int bytes) {
        return bytes <= buffer.length ? buffer : new byte[bytes];
    }

    /** Returns whether the buffers have grown too large to keep for later responses. */
    public boolean isOversized() {
        return Math.max(batchBuffer.length, recordsBuffer.length) > REUSED_BYTES_MAX;
    }

    /** Returns how many messages follow. */
    public int remainingCount() {
        return end - index - 1;
    }

    public boolean next() {
        if (index + 1 >= end) {
            return false;
        }
        record.next(++index);
        return true;
    }

    /** Returns the message's number in the whole batch. */
    public int index() {
        return index;
    }

    public long bornTimestamp() {
        return isAppendTime ? baseTimestamp : baseTimestamp + record.timestampDelta;
    }

    public byte[] body() {
        byte[] body =
                new byte[Math.max(0, record.valueLength)]; // in this form, the JIT does not fill it with zeros first
        System.arraycopy(record.bytes, record.valueIndex, body, 0, body.length);
        return body;
    }

    public byte[] properties() {
        encoder.encodeAt(index, record, ids, fields);
        byte[] copy = new byte[fields.propertiesBytes().capacity()];
        fields.propertiesBytes().getBytes(0, copy);
        return copy;
    }

    /** Returns whether the id is the only property. Such messages of a batch differ only in {@link #idNumber}. */
    public boolean hasOnlyId() {
        return record.keyLength < 0
                && record.headerCount == 0
                && record.valueLength >= 0
                && (ids.trailer == null || ids.trailer.flags(index) == 0);
    }

    public long idNumber() {
        return ids.number(index);
    }

    /** Derives the id of a message that {@link #hasOnlyId} from the properties of another one in its batch. */
    @SuppressWarnings("deprecation") // this String constructor is correct for ASCII, and needs no decoder
    public static String id(byte[] properties, long idNumber) {
        int index = PropertyNames.UNIQUE_KEY.length() + 1;
        byte[] id = Arrays.copyOfRange(properties, index, index + UniqueKeys.LENGTH);
        BatchIds.writeNumber(idNumber, id, 0);
        return new String(id, 0, 0, id.length);
    }
}
