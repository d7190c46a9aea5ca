package io.ternmq.node.messaging;

import io.ternmq.protocol.batch.StoredBatch;
import io.ternmq.protocol.message.DeltaRecord;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordBatchWriter;
import io.ternmq.protocol.message.RecordSink;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Copies the records of a read in the batch layout, mostly as they are stored. Not thread-safe. */
final class BatchCollector implements RecordSink {

    private final RecordBatchWriter writer = new RecordBatchWriter();
    private final UnsafeBuffer view;
    private final long bytesMax;
    private final boolean takesAnyFirst;
    private byte[] bytes;
    private int end;
    private int count;
    private int savedBytes;

    /** @param takesAnyFirst whether the first record may exceed the limit */
    BatchCollector(int bytesExpected, long bytesMax, boolean takesAnyFirst) {
        this.bytes = new byte[(int) Math.min(bytesExpected, bytesMax)];
        this.view = new UnsafeBuffer(bytes);
        this.bytesMax = bytesMax;
        this.takesAnyFirst = takesAnyFirst;
    }

    @Override
    public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
        return reserve(length) && add(writer.write(buffer, index, length, view, end), length);
    }

    @Override
    public boolean takesBatches() {
        return true;
    }

    @Override
    public int acceptBatch(MessageRecord batch, long offset, int countLeft) {
        if (!reserve(batch.length())) {
            return FULL;
        }
        view.putBytes(end, batch.buffer(), batch.recordIndex(), batch.length());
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

    private boolean reserve(int length) {
        if ((long) end + length > bytesMax && !(takesAnyFirst && count == 0)) {
            return false;
        }
        if (end + length > bytes.length) {
            bytes = Arrays.copyOf(bytes, (int) Math.max(end + length, Math.min(2L * bytes.length, bytesMax)));
            view.wrap(bytes);
        }
        return true;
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

    byte[] records() {
        return end == bytes.length ? bytes : Arrays.copyOf(bytes, end);
    }
}
