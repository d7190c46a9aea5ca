package io.ternmq.remoting.context;

import io.netty.buffer.ByteBuf;
import io.ternmq.protocol.batch.BatchCompression;
import io.ternmq.protocol.batch.BatchSlice;
import io.ternmq.protocol.batch.StoredBatch;
import io.ternmq.protocol.message.DeltaRecord;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordBatchWriter;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RecordDialect;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Collects the records of a response as they are read. Not thread-safe. */
public final class RecordBuffer implements RecordSink {
    /** Maximum size of one response, unless the first record alone is larger. */
    public static final int BYTES_MAX = 512 * 1024;

    /** Limits what the batches of a pull expand to in the client, unless the first alone is larger. */
    private static final int DECOMPRESSED_BYTES_MAX = 2 * BYTES_MAX;

    private static final int INITIAL_BYTES_MIN = 1024;
    private static final double USED_SHARE_MIN = 0.4;

    private final ByteBuf bytes;
    private final int bytesMax;
    private final RecordDialect dialect;
    private final MessageRecord record = new MessageRecord();
    private final @Nullable RecordBatchWriter batches;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private int end;
    private int lastIndex;
    private int savedBytes;
    private int codecs;
    private long decompressedBytes;
    private int slicedCount;

    /** The bytes that conversions have added. Up to a limit, they do not displace records that the caller expects to fit. */
    private int addedBytes;

    /**
     * Allocates the buffer.
     *
     * @param bytesExpected the estimated total size of the records
     */
    public RecordBuffer(Exchange exchange, int bytesExpected) {
        this(exchange, bytesExpected, null);
    }

    /** @param batches null to write all records in full, in the client's {@link RecordDialect} */
    public RecordBuffer(Exchange exchange, int bytesExpected, @Nullable RecordBatchWriter batches) {
        this(exchange, bytesExpected, batches, BYTES_MAX);
    }

    /** @param bytesMax the maximum response size, instead of {@link #BYTES_MAX} */
    public RecordBuffer(Exchange exchange, int bytesExpected, @Nullable RecordBatchWriter batches, int bytesMax) {
        this.dialect = exchange.dialect();
        this.bytesMax = bytesMax;
        this.batches = batches;
        this.bytes = exchange.connection().allocate(Math.max(INITIAL_BYTES_MIN, Math.min(bytesExpected, BYTES_MAX)));
    }

    @Override
    public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
        if (!fits(length)) {
            return false;
        }
        record.wrap(buffer, index, length);
        UnsafeBuffer converted = batches == null ? dialect.convert(record) : dialect.narrow(record);
        if (converted == null) {
            append(buffer, index, length);
        } else {
            addedBytes += Math.max(0, converted.capacity() - length);
            append(converted, 0, converted.capacity());
        }
        return true;
    }

    /** Passes on the stored batches with these {@linkplain BatchCompression#FIELD codecs} unexpanded. */
    public void setCodecs(int codecs) {
        this.codecs = codecs;
    }

    @Override
    public boolean takesBatches() {
        return batches != null && codecs != 0;
    }

    @Override
    public boolean wantsBatch(int count, int batchCount, int batchBytes, int meanMessageBytes) {
        return endsBefore(count, batchCount) || BatchSlice.pays(count, batchCount, batchBytes, meanMessageBytes);
    }

    /** A large pull leaves a batch to the next one rather than split it, which would send it twice. */
    private boolean endsBefore(int countLeft, int batchCount) {
        return slicedCount >= BatchSlice.EXACT_COUNT_MAX && countLeft < batchCount;
    }

    @Override
    public @Nullable ByteBuffer spaceForBatch(int batchBytes) {
        int length = batchBytes + BatchSlice.RANGE_BYTES;
        if (!fits(length) || !bytes.isDirect()) {
            return null;
        }
        if (end + length > view.capacity()) {
            grow(length);
        }
        return bytes.nioBuffer(end, batchBytes);
    }

    @Override
    public int acceptBatch(MessageRecord batch, long offset, int countLeft) {
        if (decompressedBytes > 0 && decompressedBytes + StoredBatch.recordsBytes(batch) > DECOMPRESSED_BYTES_MAX) {
            return FULL;
        }
        if (endsBefore(countLeft, StoredBatch.count(batch))) {
            return FULL;
        }
        int count = (int) Math.min(countLeft, StoredBatch.endOffset(batch) - offset);
        return tryCopyBatch(batch, offset, count) ? count : 0;
    }

    /** Adds a {@link BatchSlice}, if it fits and the client has its codec. */
    public boolean tryCopyBatch(MessageRecord batch, long offset, int count) {
        int length = batch.length() + BatchSlice.RANGE_BYTES;
        if (batches == null || !BatchCompression.includes(codecs, StoredBatch.compression(batch)) || !fits(length)) {
            return false;
        }
        if (end + length > view.capacity()) {
            grow(length);
        }
        batches.end();
        BatchSlice.write(batch, offset, count, view, end);
        end += length;
        slicedCount += count;
        decompressedBytes += StoredBatch.recordsBytes(batch);
        return true;
    }

    private boolean fits(int length) {
        return end == 0 || end - Math.min(addedBytes, BYTES_MAX) + length <= bytesMax;
    }

    @Override
    public void beginBatch() {
        if (batches != null) {
            batches.end();
        }
    }

    @Override
    public boolean tryCopy(DeltaRecord delta, long basePosition, int length, long offset) {
        if (batches == null || !fits(length)) {
            return false;
        }
        if (end + length > view.capacity()) {
            grow(length);
        }
        int written = batches.copy(delta, basePosition, view, end);
        if (written > 0) {
            end += written;
            savedBytes += length - written;
        }
        return written > 0;
    }

    private void append(DirectBuffer buffer, int index, int length) {
        if (end + length > view.capacity()) {
            grow(length);
        }
        lastIndex = end;
        if (batches == null) {
            view.putBytes(end, buffer, index, length);
            end += length;
        } else {
            int written = batches.write(buffer, index, length, view, end);
            end += written;
            savedBytes += length - written;
        }
    }

    @Override
    public int savedBytes() {
        return savedBytes;
    }

    /** Like {@link #accept}, but writes the record in full, and not as the base of a batch. */
    public boolean acceptInFull(DirectBuffer buffer, int index, int length, long offset) {
        if (batches == null) {
            return accept(buffer, index, length, offset);
        }
        batches.end();
        boolean isAccepted = accept(buffer, index, length, offset);
        batches.end();
        return isAccepted;
    }

    private void grow(int length) {
        buffer().ensureWritable(length);
        ByteBuffer memory = bytes.nioBuffer(0, bytes.capacity());
        view.wrap(memory, memory.position(), memory.remaining());
    }

    /** Overwrites a field in the buffered copy of the last record, which must be a full one. */
    public void setInt(int field, int value) {
        bytes.setInt(lastIndex + field, value);
    }

    /**
     * Returns the buffer after the last record has been added. Shrinks a buffer that is much too large, because unused
     * capacity does not count towards the limit on unread responses.
     */
    public ByteBuf finish() {
        return Math.max(end, INITIAL_BYTES_MIN) < bytes.capacity() * USED_SHARE_MIN ? buffer().capacity(end) : buffer();
    }

    /** Returns the records collected so far. The caller must release the buffer. */
    public ByteBuf buffer() {
        return bytes.writerIndex(end);
    }
}
