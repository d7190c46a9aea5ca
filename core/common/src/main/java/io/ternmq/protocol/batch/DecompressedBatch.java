package io.ternmq.protocol.batch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageRecord;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A decompressed copy of a {@link StoredBatch}, whose messages a {@link BatchExpander} reads in any order. Immutable. */
public final class DecompressedBatch {
    private static final int OBJECT_BYTES = 512;

    final ByteBuffer records;
    final int[] starts;
    final long baseTimestamp;
    final String firstId;
    final @Nullable BatchTrailer trailer;
    final byte[] topic;
    final int queueId;
    final int sysFlag;
    final HostAddress bornHost;
    final HostAddress storeHost;
    final long storeTimestamp;
    final long baseOffset;
    final long position;
    /** Where the batch was first stored; 0 unless it has been moved. */
    final long firstPosition;

    /** @param stored has passed its checksum */
    public DecompressedBatch(MessageRecord stored) {
        ByteBuffer batch = StoredBatch.copyOfBatch(stored);
        records = BatchCompression.records(batch, StoredBatch.recordsBytes(stored));
        starts = new int[StoredBatch.count(stored)];
        var cursor = new RecordCursor(records);
        for (int i = 0; i < starts.length; i++) {
            starts[i] = cursor.nextIndex();
            cursor.skipRecord();
        }
        baseTimestamp = batch.getLong(BatchLayout.BASE_TIMESTAMP);
        firstId = StoredBatch.firstId(stored);
        trailer = StoredBatch.trailer(stored);
        topic = stored.topic().getBytes(UTF_8);
        queueId = stored.queueId();
        sysFlag = stored.sysFlag();
        bornHost = stored.bornHost();
        storeHost = stored.storeHost();
        storeTimestamp = stored.storeTimestamp();
        baseOffset = stored.queueOffset();
        position = stored.position();
        firstPosition = stored.preparedTransactionOffset();
    }

    public int count() {
        return starts.length;
    }

    public long position() {
        return position;
    }

    public int heapBytes() {
        return OBJECT_BYTES
                + records.capacity()
                + starts.length * Integer.BYTES
                + (trailer == null ? 0 : trailer.heapBytes());
    }
}
