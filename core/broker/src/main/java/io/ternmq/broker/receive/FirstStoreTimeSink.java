package io.ternmq.broker.receive;

import io.ternmq.protocol.message.DeltaRecord;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** A pass-through sink that records the store time of the first record. Not thread-safe. */
final class FirstStoreTimeSink implements RecordSink {
    private final RecordSink records;
    private long storedMs;

    FirstStoreTimeSink(RecordSink records) {
        this.records = records;
    }

    /** Returns epoch milliseconds; 0 if there was no record. */
    long storedMs() {
        return storedMs;
    }

    @Override
    public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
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
        return records.hasRoomForBatch(bytes);
    }

    @Override
    public @Nullable ByteBuffer spaceForBatch(int bytes) {
        return records.spaceForBatch(bytes);
    }

    @Override
    public int acceptBatch(MessageRecord batch, long offset, int countLeft) {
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
