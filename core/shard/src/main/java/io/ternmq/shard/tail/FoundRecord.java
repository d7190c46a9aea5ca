package io.ternmq.shard.tail;

import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;

/** Receives the messages found by a lookup. */
@FunctionalInterface
public interface FoundRecord {
    /**
     * @param i the message's index in the lookup
     * @param record valid only during the call
     */
    void found(int i, MessageRecord record);

    /**
     * Returns a sink that reports the record it reads as the i-th message.
     *
     * @param record a reusable wrapper
     */
    default RecordSink sink(int i, MessageRecord record) {
        return (buffer, index, length, offset) -> {
            found(i, record.wrap(buffer, index, length));
            return true;
        };
    }
}
