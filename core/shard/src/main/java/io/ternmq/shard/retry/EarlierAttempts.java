package io.ternmq.shard.retry;

import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.catalog.Names;

/** Reads how often a message was delivered to a group before it was copied to its current queue. */
public final class EarlierAttempts {
    private EarlierAttempts() {}

    /** Returns the record's reconsume count; 0 for a dead letter, whose attempts belong to another group. */
    public static int of(MessageRecord record) {
        return record.reconsumeTimes() == 0 || Names.isDeadLetterTopic(record.topic()) ? 0 : record.reconsumeTimes();
    }
}
