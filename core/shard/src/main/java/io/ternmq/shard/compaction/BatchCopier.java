package io.ternmq.shard.compaction;

import io.ternmq.log.CommitLog;
import io.ternmq.log.append.CommandLimits;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.log.index.Removal;
import io.ternmq.protocol.batch.BatchSummary;
import io.ternmq.protocol.batch.BatchValidator;
import io.ternmq.protocol.batch.ThinnedBatch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.FormerPosition;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the copies of stored batches. A copy stays compressed, and its deleted messages are
 * {@linkplain ThinnedBatch blank}, so that their values leave the disk. Shard thread only.
 */
final class BatchCopier {
    private static final int ENTRIES_PER_COPY = 256;

    private final CommitLog log;
    private final IndexEntries scratch = new IndexEntries(ENTRIES_PER_COPY);
    private @Nullable BatchValidator validator;

    /** A copy, which may share the buffer of its original. */
    record Copy(int queueNo, MessageRecord batch, BatchSummary summary, BitSet deleted) {
        /** Returns an upper bound of what {@link #append} writes. */
        long logBytes() {
            return CommandLimits.batchBytes(batch.length(), summary, FormerPosition.KEYS_MAX * summary.count());
        }

        /** Allocates what the index needs for the runs of tags, which blanks may join. Returns false on a full disk. */
        boolean prepareIndex(QueueIndex queues) {
            int begin = 0;
            for (int end = 1; end <= summary.count(); end++) {
                if (end == summary.count() || summary.tagHash(end) != summary.tagHash(begin)) {
                    if (!queues.prepareMove(queueNo, batch.queueOffset() + begin, end - begin)) {
                        return false;
                    }
                    begin = end;
                }
            }
            return true;
        }

        /** The removals share the batch's entry, so no replay has the blanks without them. */
        void append(Decision decision) {
            decision.moveBatch(batch, summary, queueNo);
            for (int i = deleted.nextSetBit(0); i >= 0; i = deleted.nextSetBit(i + Removal.OFFSETS_MAX)) {
                decision.remove(new Removal(queueNo, batch.queueOffset() + i, deleted.get(i, i + Removal.OFFSETS_MAX)));
            }
        }
    }

    BatchCopier(CommitLog log) {
        this.log = log;
    }

    /**
     * Returns null if the messages are to be moved singly, because that takes less space or has already begun.
     *
     * @param entry has one of the batch's live messages
     */
    @Nullable
    Copy copy(int queueNo, IndexEntries entry, MessageRecord stored) {
        BitSet deleted = deleted(log.queues(), queueNo, entry, 0, scratch);
        if (deleted == null) {
            return null;
        }
        validator = validator == null ? new BatchValidator() : validator;
        if (deleted.isEmpty()) {
            return new Copy(queueNo, stored, validator.summarize(stored), deleted);
        }
        MessageRecord thinned = ThinnedBatch.of(stored, deleted);
        BatchSummary summary = ThinnedBatch.withTagsOfNeighbours(validator.summarize(thinned), deleted);
        long singlyBytes = ThinnedBatch.singleRecordsBytes(thinned)
                + (long) MessageSizes.ROW_BYTES * (summary.count() - deleted.cardinality());
        return thinned.length() > log.recordBytesMax()
                        || singlyBytes <= CommandLimits.batchBytes(thinned.length(), summary, 0)
                ? null
                : new Copy(queueNo, thinned, summary, deleted);
    }

    /**
     * Returns the numbers of the removed, expired and purged messages in an entry's batch, or null if a message was
     * moved out of it. Thread-safe.
     */
    static @Nullable BitSet deleted(QueueIndex queues, int queueNo, IndexEntries entries, int i, IndexEntries scratch) {
        long base = entries.offset(i) - entries.indexInRecord(i);
        long end = base + entries.countInRecord(i);
        var deleted = new BitSet();
        deleted.set(0, entries.countInRecord(i));
        long next = base;
        while (next < end && queues.copyUncommitted(queueNo, next, (int) (end - next), scratch) > 0) {
            for (int k = 0; k < scratch.count() && scratch.offset(k) < end; k++) {
                if (!scratch.isHole(k)) {
                    if (scratch.recordPosition(k) != entries.recordPosition(i)) {
                        return null;
                    }
                    deleted.clear((int) (scratch.offset(k) - base));
                }
            }
            next = scratch.offset(scratch.count());
        }
        return deleted;
    }
}
