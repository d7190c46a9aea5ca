package io.ternmq.protocol.batch;

import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.message.MessageRecordPlaceholders;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Writes a batch's messages as the records that they would be if they were stored singly. Reusable; not thread-safe. */
public final class BatchExpander {
    private static final int KEPT_BYTES_MAX = 64 << 10;

    private final PropertiesEncoder properties = new PropertiesEncoder();
    private final MessageFields fields = new MessageFields();
    private final MessageRecordEncoder encoder = new MessageRecordEncoder();
    private final MessageRecord message = new MessageRecord();
    private final UnsafeBuffer out = new UnsafeBuffer(0, 0);
    private @Nullable Source source;

    private record Source(DecompressedBatch batch, RecordCursor cursor, BatchIds ids) {}

    /** Returns a message, which begins at index 0 of its buffer and is valid until the next call. */
    public MessageRecord expand(DecompressedBatch batch, int index) {
        load(batch, index);
        int length = encoder.encodedLength(fields);
        if (out.capacity() < length) {
            out.wrap(new byte[length + length / 4]);
        }
        encoder.encode(fields, out, 0, length);
        MessageRecordPlaceholders.fill(out, 0, batch.baseOffset + index, batch.position + index, batch.storeTimestamp);
        return message.wrap(out, 0, length);
    }

    /** Like {@link #expand}, without the cost of writing the record. */
    public MessageFields load(DecompressedBatch batch, int index) {
        Source current = source != null && source.batch.equals(batch) ? source : select(batch);
        RecordCursor record = current.cursor;
        record.seek(batch.starts[index]);
        record.next(index);
        properties.encodeAt(index, record, current.ids, fields);
        return fields.bornTimestamp(batch.baseTimestamp + record.timestampDelta)
                .preparedTransactionOffset(batch.firstPosition == 0 ? 0 : batch.firstPosition + index);
    }

    private Source select(DecompressedBatch batch) {
        fields.clear()
                .topic(batch.topic)
                .queueId(batch.queueId)
                .sysFlag(batch.sysFlag)
                .bornHost(batch.bornHost)
                .storeHost(batch.storeHost)
                .region(true);
        source = new Source(batch, new RecordCursor(batch.records), new BatchIds(batch.firstId, batch.trailer));
        return source;
    }

    /** Drops the references to the last batch, and a large buffer. */
    public void release() {
        source = null;
        fields.clear();
        if (out.capacity() > KEPT_BYTES_MAX) {
            out.wrap(0, 0);
        }
    }
}
