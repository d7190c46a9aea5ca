package io.ternmq.broker.admin;

import io.ternmq.admin.MessageKeyQuery;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;

/**
 * Passes on only the records that really have the queried key or tag. The indexes store only hashes, so a lookup may
 * also return records whose hash merely collides.
 */
final class MatchingRecords implements RecordSink {
    private final MessageKeyQuery query;
    private final RecordSink next;
    private final MessageRecord record = new MessageRecord();
    private final boolean hasMoved;
    private final Set<List<Long>> seen = new HashSet<>();
    private int found;
    private boolean full;

    /**
     * @param hasMoved whether any of the topic's messages were relocated in the log; the index lacks the store times of
     *     such messages and may list them twice
     */
    MatchingRecords(MessageKeyQuery query, boolean hasMoved, RecordSink next) {
        this.hasMoved = hasMoved;
        this.query = query;
        this.next = next;
    }

    boolean wantsMore() {
        return found < query.countMax() && !full;
    }

    @Override
    public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
        record.wrap(buffer, index, length);
        if (record.topic().equals(query.topic()) && hasKey() && (!hasMoved || isNewAndInTime())) {
            full = !next.accept(buffer, index, length, offset);
            found++;
        }
        return true;
    }

    private boolean isNewAndInTime() {
        return record.storeTimestamp() >= query.fromMs()
                && record.storeTimestamp() <= query.toMs()
                && seen.add(List.of((long) record.queueId(), record.queueOffset()));
    }

    private boolean hasKey() {
        if (query.byTag()) {
            return query.key().equals(record.property(PropertyNames.TAGS));
        }
        return record.hasKey(query.key());
    }
}
