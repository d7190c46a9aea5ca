package io.ternmq.broker.admin;

import io.ternmq.log.ReadLimits;
import io.ternmq.protocol.batch.BatchCompression;
import io.ternmq.protocol.batch.BatchSlice;
import io.ternmq.protocol.batch.StoredBatch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordBatchWriter;
import io.ternmq.protocol.message.RecordSink;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Collects stored records for {@link Messages#read}, without expanding their batches. Not thread-safe. */
final class RecordPage implements RecordSink {
    private static final int COUNT_MAX = 4_096;

    /** Limits what the page expands to in the client, unless its first record alone is larger. */
    private static final int BYTES_MAX = 512 << 10;

    private final ExpandableArrayBuffer bytes;
    private final RecordBatchWriter deltas = new RecordBatchWriter();
    private final int codecs;
    private int end;
    private long expandedBytes;
    private int savedBytes;

    RecordPage(int countMax, int codecs) {
        this.bytes = new ExpandableArrayBuffer(Math.min(countMax, COUNT_MAX) * (BYTES_MAX / COUNT_MAX));
        this.codecs = codecs;
    }

    static ReadLimits limits(int countMax) {
        return new ReadLimits(Math.min(countMax, COUNT_MAX), BYTES_MAX, COUNT_MAX, BYTES_MAX);
    }

    @Override
    public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
        if (!fits(length)) {
            return false;
        }
        bytes.checkLimit(end + length);
        int written = deltas.write(buffer, index, length, bytes, end);
        end += written;
        expandedBytes += written;
        savedBytes += length - written;
        return true;
    }

    private boolean fits(long length) {
        return end == 0 || expandedBytes + length <= BYTES_MAX;
    }

    @Override
    public int savedBytes() {
        return savedBytes;
    }

    @Override
    public boolean takesBatches() {
        return codecs != 0;
    }

    @Override
    public int acceptBatch(MessageRecord batch, long offset, int countLeft) {
        if (!BatchCompression.includes(codecs, StoredBatch.compression(batch))) {
            return 0;
        }
        int length = batch.length() + BatchSlice.RANGE_BYTES;
        int expanded = Math.max(length, StoredBatch.recordsBytes(batch));
        int restCount = (int) (StoredBatch.endOffset(batch) - offset);
        if (!fits(expanded) || (end > 0 && restCount > countLeft)) { // a split batch would be sent twice
            return FULL;
        }
        int count = Math.min(countLeft, restCount);
        bytes.checkLimit(end + length);
        deltas.end();
        BatchSlice.write(batch, offset, count, bytes, end);
        end += length;
        expandedBytes += expanded;
        return count;
    }

    byte[] toBytes() {
        return Arrays.copyOf(bytes.byteArray(), end);
    }
}
