package io.ternmq.shard.compaction;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.append.CommandLimits;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.MovedMarker;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.batch.ThinnedBatch;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.shard.command.FormerPosition;
import java.nio.ByteOrder;
import java.util.BitSet;
import org.agrona.DirectBuffer;

/** Tells what indexed messages take in the log; 0 for a hole. Not thread-safe. */
public final class MessageSizes {
    /** The usual number of bytes that a moved message adds to the message table of its log entry. */
    static final int ROW_BYTES = (int) CommandLimits.messageBytes(0, 1 + FormerPosition.KEYS_MAX);

    /** Like {@link #ROW_BYTES}, for each message of a batch. */
    private static final int BATCHED_ROW_BYTES = 6;

    static final int MARKER_BYTES = (int) CommandLimits.controlBytes(MovedMarker.BYTES);

    private static final int ENTRIES_PER_COPY = 256;

    private final QueueIndex queues;
    private final LogReader reader;
    private final ReadScratch scratch;
    private final IndexEntries batchEntries = new IndexEntries(ENTRIES_PER_COPY);
    private long batchPosition = -1;

    /** The messages of that batch that are not blank. */
    private int sharingCount = 1;

    public MessageSizes(QueueIndex queues, LogReader reader, ReadScratch scratch) {
        this.queues = queues;
        this.reader = reader;
        this.scratch = scratch;
    }

    /** Returns the size of the record as it is stored, or the message's share of its batch. */
    public int recordBytes(int queueNo, IndexEntries entries, int i) {
        if (!entries.isBatched(i)) {
            return entries.storedBytes(i);
        }
        if (entries.recordPosition(i) != batchPosition) {
            batchPosition = entries.recordPosition(i);
            sharingCount = Math.max(1, entries.countInRecord(i) - blankCount(queueNo, entries, i));
        }
        return (entries.storedBytes(i) + entries.indexInRecord(i) % sharingCount) / sharingCount;
    }

    /** Like {@link #recordBytes}, together with the later messages of its batch. */
    public long bytesToRecordEnd(int queueNo, IndexEntries entries, int i) {
        int count = entries.countInRecord(i) - entries.indexInRecord(i);
        return Math.min(entries.storedBytes(i), count * (recordBytes(queueNo, entries, i) + 1L));
    }

    /** Adds the shortest row that the record can have in its entry's table, so that no limit applies too early. */
    public int logBytes(int queueNo, IndexEntries entries, int i) {
        return recordBytes(queueNo, entries, i) + CommandLimits.rowBytesMin(entries.indexedSize(i));
    }

    /** Estimates the size of the message's copy, with its row. The copies of consecutive deltas are deltas again. */
    public int copyBytes(int queueNo, IndexEntries entries, int i) {
        int bytes = recordBytes(queueNo, entries, i);
        if (entries.isBatched(i)) {
            return bytes + BATCHED_ROW_BYTES + ROW_BYTES / sharingCount;
        }
        if (entries.isMarker(i)) {
            return MARKER_BYTES;
        }
        return entries.isHole(i) ? 0 : bytes + ROW_BYTES;
    }

    private int blankCount(int queueNo, IndexEntries entries, int i) {
        boolean mayBeThinned =
                entries.offset(i) < queues.movedEnd(queueNo) && !queues.isBatchWhole(queueNo, entries, i, batchEntries);
        if (!mayBeThinned) {
            return 0;
        }
        DirectBuffer header = reader.readHeader(entries, i, scratch);
        BitSet deleted = BatchCopier.deleted(queues, queueNo, entries, i, batchEntries);
        // The header is not verified. Even if it is corrupt, the shares must not exceed the batch.
        return header == null || deleted == null
                ? 0
                : Math.min(
                        deleted.cardinality(),
                        ThinnedBatch.blankCount(header.getInt(MessageRecordLayout.FLAG, ByteOrder.BIG_ENDIAN)));
    }
}
