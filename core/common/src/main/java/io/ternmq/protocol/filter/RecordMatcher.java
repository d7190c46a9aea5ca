package io.ternmq.protocol.filter;

import io.ternmq.protocol.filter.Operand.Condition;
import io.ternmq.protocol.message.MessageRecord;
import org.agrona.DirectBuffer;

/** Evaluates an SQL92 filter on message records in place. Not thread-safe. */
public final class RecordMatcher implements RecordFilter {
    private final MessageRecord record = new MessageRecord();
    private final Condition condition;
    private final RecordValues values;

    RecordMatcher(Condition condition, RecordValues values) {
        this.condition = condition;
        this.values = values;
    }

    @Override
    public boolean matches(DirectBuffer buffer, int index, int length) {
        record.wrap(buffer, index, length);
        return matchesProperties(buffer, record.propertiesIndex(), record.propertiesLength());
    }

    boolean matchesProperties(DirectBuffer buffer, int index, int length) {
        values.load(buffer, index, length);
        return condition.evaluate(values) == Truth.TRUE;
    }
}
