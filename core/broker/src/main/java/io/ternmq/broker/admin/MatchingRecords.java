package io.ternmq.broker.admin;

import io.ternmq.admin.MessageKeyQuery;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import org.agrona.DirectBuffer;

/**
 * Passes on only the records that really have the queried key or tag. The indexes store only hashes, so a lookup may
 * also return records whose hash merely collides.
 */
final class MatchingRecords implements RecordSink {
    private final MessageKeyQuery query;
    private final RecordSink next;
    private final MessageRecord record = new MessageRecord();
    private int found;
    private boolean full;

    MatchingRecords(MessageKeyQuery query, RecordSink next) {
        this.query = query;
        this.next = next;
    }

    boolean wantsMore() {
        return found < query.countMax() && !full;
    }

    @Override
    public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
        record.wrap(buffer, index, length);
        if (record.topic().equals(query.topic()) && hasKey()) {
            full = !next.accept(buffer, index, length, offset);
            found++;
        }
        return true;
    }

    private boolean hasKey() {
        if (query.byTag()) {
            return query.key().equals(record.property(PropertyNames.TAGS));
        }
        return record.hasKey(query.key());
    }
}
