package io.ternmq.shard.delay;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.copy.MessageCopier;
import io.ternmq.shard.copy.UndeliveredMessages;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Reads a level's due messages and copies them to their destination queues. Shard thread only. */
final class DueMessages {
    /** The byte limit per command; the last message may exceed it. */
    static final int BYTES_MAX = 256 * 1024;

    /** Limits per command, so that client requests are not starved. */
    private static final ReadLimits LIMITS = new ReadLimits(64, DueMessages.BYTES_MAX, 64);

    private final CommitLog log;
    private final DroppedMessageListener dropped;
    private final UndeliveredMessages undelivered;
    private final ReadScratch scratch = new ReadScratch();
    private final MessageRecord record = new MessageRecord();
    private final MessageCopier copier = new MessageCopier();
    private @Nullable Decision decision;
    private int queueNo;
    private long delayMs;
    private long nextDueMs;

    DueMessages(CommitLog log, DroppedMessageListener dropped, UndeliveredMessages undelivered) {
        this.log = log;
        this.dropped = dropped;
        this.undelivered = undelivered;
    }

    /** Returns the offset of the first undelivered message. */
    long deliver(Decision into, int levelQueueNo, long fromOffset, long levelDelayMs) {
        decision = into;
        queueNo = levelQueueNo;
        delayMs = levelDelayMs;
        nextDueMs = 0;
        ReadResult result = log.reader().read(queueNo, fromOffset, LIMITS, TagFilter.ALL, this::deliver, scratch);
        if (result.end() == ReadResult.End.BEFORE_MIN) {
            return log.queues().minOffset(queueNo);
        }
        return result.nextOffset();
    }

    /** Returns when the first undelivered message is due, or 0 if none was read. */
    long nextDueMs() {
        return nextDueMs;
    }

    private boolean deliver(DirectBuffer buffer, int index, int length, long offset) {
        record.wrap(buffer, index, length);
        Decision into = decision();
        long dueMs = record.storeTimestamp() + delayMs;
        if (dueMs > into.nowMs()) {
            nextDueMs = dueMs;
            return false;
        }
        undelivered.deliver(record, queueNo, offset, into, () -> deliver(into));
        return true;
    }

    private void deliver(Decision into) {
        Map<String, String> properties = MessageCopier.properties(record);
        String topicName = properties.getOrDefault(PropertyNames.REAL_TOPIC, "");
        int queueId = queueId(properties.get(PropertyNames.REAL_QUEUE_ID));
        Topic topic = into.state().topics().get(topicName);
        if (topic == null || !topic.hasQueue(queueId)) {
            dropped.dropped(topicName, queueId);
            return;
        }
        DelayRule.undelay(properties);
        into.append(
                copier.copyWithFallback(
                        record, new MessageCopier.Changes(topicName, queueId, record.reconsumeTimes(), properties)),
                topic.queueNo(queueId));
    }

    private Decision decision() {
        if (decision == null) {
            throw new IllegalStateException("delivery outside of a decision");
        }
        return decision;
    }

    private static int queueId(@Nullable String text) {
        try {
            return text == null ? -1 : Integer.parseInt(text);
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
