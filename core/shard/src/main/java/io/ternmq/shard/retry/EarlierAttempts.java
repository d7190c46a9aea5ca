package io.ternmq.shard.retry;

import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.naming.Names;

/** Reads how often a message was delivered to a group before it was copied to its current queue. */
public final class EarlierAttempts {
    private EarlierAttempts() {}

    /**
     * Returns the record's reconsume count. Returns 0 for a dead letter, because its count refers to the group that
     * dead-lettered it, not to the group that reads it now.
     */
    public static int of(MessageRecord record) {
        return record.reconsumeTimes() == 0 || Names.isDeadLetterTopic(record.topic()) ? 0 : record.reconsumeTimes();
    }
}
