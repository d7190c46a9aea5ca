package io.ternmq.broker.receive;

import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.DeltaRecord;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Looks at the first record of a read. It notes the record's store time, and refuses a record that does not fit into the
 * client's memory, because the log delivers a first record whatever its size.
 */
final class FirstRecordSink implements RecordSink {
    private final RecordSink records;
    private final MemoryLimit.Share memory;
    private long storedMs;
    private int refusedBytes;

    FirstRecordSink(RecordSink records, MemoryLimit.Share memory) {
        this.records = records;
        this.memory = memory;
    }

    /** Returns the size of the refused record; 0 if there was none. */
    int refusedBytes() {
        return refusedBytes;
    }

    private boolean refuses(int bytes) {
        if (storedMs == 0 && refusedBytes == 0 && bytes > MemoryLimit.SMALL_RESPONSE_BYTES && !memory.fits(bytes)) {
            refusedBytes = bytes;
        }
        return refusedBytes > 0;
    }

    /** Returns epoch milliseconds; 0 if there was no record. */
    long storedMs() {
        return storedMs;
    }

    @Override
    public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
        if (refuses(length)) {
            return false;
        }
        if (storedMs == 0) {
            storedMs = new MessageRecord().wrap(buffer, index, length).storeTimestamp();
        }
        return records.accept(buffer, index, length, offset);
    }

    @Override
    public boolean takesBatches() {
        return records.takesBatches();
    }

    @Override
    public boolean wantsBatch(int count, int batchCount, int batchBytes, int meanMessageBytes) {
        return records.wantsBatch(count, batchCount, batchBytes, meanMessageBytes);
    }

    @Override
    public boolean hasRoomForBatch(int bytes) {
        return !refuses(bytes) && records.hasRoomForBatch(bytes);
    }

    @Override
    public @Nullable ByteBuffer spaceForBatch(int bytes) {
        return refuses(bytes) ? null : records.spaceForBatch(bytes);
    }

    @Override
    public int acceptBatch(MessageRecord batch, long offset, int countLeft) {
        if (refuses(batch.length())) {
            return FULL;
        }
        if (storedMs == 0) {
            storedMs = batch.storeTimestamp();
        }
        return records.acceptBatch(batch, offset, countLeft);
    }

    @Override
    public void beginBatch() {
        records.beginBatch();
    }

    @Override
    public boolean tryCopy(DeltaRecord delta, long basePosition, int length, long offset) {
        return storedMs != 0 && records.tryCopy(delta, basePosition, length, offset);
    }

    @Override
    public int savedBytes() {
        return records.savedBytes();
    }
}
