package io.ternmq.shard.delay;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.ErasureRequests;
import io.ternmq.shard.copy.DueDelivery;

/** Reads a level's due messages and copies them to their destination queues. Shard thread only. */
final class DueMessages {
    /** The byte limit per command; the last message may exceed it. */
    static final int BYTES_MAX = 256 * 1024;

    /** Limits per command, so that client requests are not starved. */
    private static final ReadLimits LIMITS = new ReadLimits(64, DueMessages.BYTES_MAX, 64);

    private final CommitLog log;
    private final DueDelivery delivery;
    private final ReadScratch scratch = new ReadScratch();
    private final MessageRecord record = new MessageRecord();
    private long nextDueMs;
    private boolean hasDropped;

    DueMessages(CommitLog log, DueDelivery delivery) {
        this.log = log;
        this.delivery = delivery;
    }

    /** Returns the offset of the first undelivered message. */
    long deliver(Decision decision, int queueNo, long fromOffset, long delayMs) {
        nextDueMs = 0;
        hasDropped = false;
        RecordSink sink = (buffer, index, length, offset) -> {
            long dueMs = record.wrap(buffer, index, length).storeTimestamp() + delayMs;
            // A message of a deleted topic is dropped early, because it keeps retention from trimming the log.
            boolean isDropped = DeletedTopics.of(decision.state()).contains(record);
            if (dueMs > decision.nowMs() && !isDropped) {
                nextDueMs = dueMs;
                return false;
            }
            hasDropped |= isDropped;
            delivery.deliver(record, queueNo, offset, decision);
            return true;
        };
        ReadResult result = log.reader().read(queueNo, fromOffset, LIMITS, TagFilter.ALL, sink, scratch);
        decision.discarded(DiscardReason.UNREADABLE, result.corruptCount());
        if (hasDropped) {
            ErasureRequests.onCopyDropped(decision);
        }
        return result.end() == ReadResult.End.BEFORE_MIN ? log.queues().minOffset(queueNo) : result.nextOffset();
    }

    /** Returns when the first undelivered message is due, or 0 if none was read. */
    long nextDueMs() {
        return nextDueMs;
    }
}
