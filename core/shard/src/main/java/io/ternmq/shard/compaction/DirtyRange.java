package io.ternmq.shard.compaction;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.attribute.CompactionSettings;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * A queue's messages after its checkpoint that are old enough to be compacted, counted incrementally. It is replaced
 * when the checkpoint or the settings change. Used by the running {@link CleanerRound}, and by the shard thread between
 * rounds.
 */
final class DirtyRange {
    /** The least time between two attempts to get past a corrupt message. */
    private static final long UNREAD_RETRY_MS = 600_000;

    final String topic;
    final int queueId;
    final int queueNo;
    final CompactionSettings settings;
    final CleanerCheckpoint checkpoint;
    private final AgeSearch ages;

    /** Whether the last pass ended early, because its memory was full. */
    private final boolean isContinued;

    private long oldestMs = AgeSearch.UNKNOWN;
    private long end;
    private long countedEnd;
    private long bytes;
    private volatile boolean isCancelled;

    DirtyRange(
            String topic,
            int queueId,
            int queueNo,
            CompactionSettings settings,
            CleanerCheckpoint checkpoint,
            boolean isContinued) {
        this.topic = topic;
        this.queueId = queueId;
        this.queueNo = queueNo;
        this.settings = settings;
        this.checkpoint = checkpoint;
        this.isContinued = isContinued;
        this.ages = new AgeSearch(queueNo);
        this.end = checkpoint.cleanOffset();
        this.countedEnd = end;
    }

    long end() {
        return end;
    }

    /** Discards the remaining results of its pass, which rely on the earlier ones. Thread-safe. */
    void cancel() {
        isCancelled = true;
    }

    boolean isCancelled() {
        return isCancelled;
    }

    /** Adds the messages that have become old enough. */
    void extend(CommitLog log, LongPredicate isOld, ReadScratch scratch) {
        long first = Math.max(end, log.queues().minOffset(queueNo));
        end = ages.oldEnd(first, log.queues().maxOffset(queueNo), isOld, log.reader(), scratch);
        oldestMs = oldestMs == AgeSearch.UNKNOWN ? ages.oldestMs() : oldestMs;
    }

    /** Counts the next messages, and returns whether all are counted. */
    boolean count(QueueIndex queues, IndexEntries entries) {
        int count = countedEnd < end ? queues.copyDecided(queueNo, countedEnd, entries.capacity(), entries) : 0;
        for (int i = 0; i < count && entries.offset(i) < end; i++) {
            bytes += entries.size(i);
        }
        countedEnd = count == 0 ? end : Math.min(end, entries.firstOffset() + count);
        return countedEnd == end;
    }

    boolean isDue(QueueIndex queues, LongUnaryOperator ageMs) {
        long cleanBytes = queues.minOffset(queueNo) < checkpoint.cleanOffset() ? checkpoint.cleanBytes() : 0;
        boolean isOverdue = oldestMs != AgeSearch.UNKNOWN && ageMs.applyAsLong(oldestMs) >= settings.maxLagMs();
        return areTombstonesDue(ageMs)
                || (bytes > 0 && (isContinued || isOverdue || bytes >= settings.dirtyRatio() * (bytes + cleanBytes)));
    }

    boolean areTombstonesDue(LongUnaryOperator ageMs) {
        return checkpoint.tombstoneOffset() > 0
                && ageMs.applyAsLong(checkpoint.tombstoneMs())
                        >= Math.max(settings.tombstoneMs(), checkpoint.hasUnread() ? UNREAD_RETRY_MS : 0);
    }
}
