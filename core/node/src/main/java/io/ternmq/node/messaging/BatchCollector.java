package io.ternmq.node.messaging;

import io.ternmq.protocol.batch.StoredBatch;
import io.ternmq.protocol.message.DeltaRecord;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordBatchWriter;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.receive.ResponseMemory;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the records of a read in the batch layout, mostly as they are stored. {@link #finish} must be called once.
 * Not thread-safe.
 */
final class BatchCollector implements RecordSink {
    /** With this much, a read ends at the end of its buffer, instead of moving to a larger one. */
    private static final int MOVED_BYTES_MAX = 384 * 1024;

    private final RecordBatchWriter writer = new RecordBatchWriter();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final ResponseMemory memory;
    private final int bytesExpected;
    private final long bytesMax;
    private final boolean takesAnyFirst;
    private @Nullable ByteBuffer buffer;
    private int end;
    private int count;
    private int savedBytes;

    /** @param takesAnyFirst whether the first record may exceed the limit */
    BatchCollector(ResponseMemory memory, int bytesExpected, long bytesMax, boolean takesAnyFirst) {
        this.memory = memory;
        this.bytesExpected = bytesExpected;
        this.bytesMax = bytesMax;
        this.takesAnyFirst = takesAnyFirst;
    }

    @Override
    public boolean accept(DirectBuffer record, int index, int length, long offset) {
        return reserve(length) && add(writer.write(record, index, length, view, end), length);
    }

    @Override
    public boolean takesBatches() {
        return true;
    }

    @Override
    public boolean hasRoomForBatch(int bytes) {
        return fits(bytes);
    }

    @Override
    public @Nullable ByteBuffer spaceForBatch(int bytes) {
        return reserve(bytes) && buffer != null && buffer.isDirect() ? buffer.slice(end, bytes) : null;
    }

    @Override
    public int acceptBatch(MessageRecord batch, long offset, int countLeft) {
        if (!reserve(batch.length())) {
            return FULL;
        }
        batch.placeAt(view, end);
        end += batch.length();
        count++;
        writer.end();
        return (int) (StoredBatch.endOffset(batch) - offset);
    }

    @Override
    public void beginBatch() {
        writer.end();
    }

    @Override
    public boolean tryCopy(DeltaRecord delta, long basePosition, int length, long offset) {
        return reserve(length) && add(writer.copy(delta, basePosition, view, end), length);
    }

    private boolean fits(int length) {
        return ((long) end + length <= bytesMax || (takesAnyFirst && count == 0))
                && (end + length <= view.capacity() || end < MOVED_BYTES_MAX);
    }

    private boolean reserve(int length) {
        boolean fits = fits(length);
        if (fits && end + length > view.capacity()) {
            ByteBuffer larger =
                    memory.allocate(end + length, (int) Math.min(Math.max(bytesExpected, 2L * end), bytesMax));
            if (buffer != null) {
                larger.put(0, buffer, 0, end);
                var _ = memory.finish(buffer, 0);
            }
            buffer = larger;
            view.wrap(larger);
        }
        return fits;
    }

    private boolean add(int written, int length) {
        if (written > 0) {
            end += written;
            savedBytes += length - written;
            count++;
        }
        return written > 0;
    }

    @Override
    public int savedBytes() {
        return savedBytes;
    }

    /** Returns the records. */
    ByteBuffer finish() {
        return buffer == null ? Fetched.NO_RECORDS : memory.finish(buffer, end);
    }
}
