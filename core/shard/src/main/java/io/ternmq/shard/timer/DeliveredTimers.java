package io.ternmq.shard.timer;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.key.KeyIndex;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.agrona.collections.LongArrayList;

/** Checks whether a timer that is no longer pending was delivered. Usable from any broker thread. */
public final class DeliveredTimers {
    private static final int CANDIDATES_MAX = 256;

    private final KeyIndex keys;
    private final LogReader reader;

    public DeliveredTimers(KeyIndex keys, LogReader reader) {
        this.keys = keys;
        this.reader = reader;
    }

    /** Returns whether the log has a delivered or forwarded message with this key and due time. */
    public boolean contains(TimerKey key, ReadScratch scratch) {
        return isStoredIn(key.topic(), key, scratch) || isStoredIn(Names.FORWARD_TOPIC, key, scratch);
    }

    private boolean isStoredIn(String topic, TimerKey key, ReadScratch scratch) {
        LongArrayList positions = new LongArrayList();
        try {
            keys.find(KeyHash.of(topic, key.uniqueKey()), 0, Long.MAX_VALUE, CANDIDATES_MAX, positions);
        } catch (IOException e) {
            throw new UncheckedIOException("key index: query failed", e);
        }
        MessageRecord record = new MessageRecord();
        boolean[] found = {false};
        for (int i = 0; i < positions.size() && !found[0]; i++) {
            reader.readAt(
                    positions.getLong(i),
                    (buffer, index, length, offset) -> {
                        record.wrap(buffer, index, length);
                        found[0] = record.topic().equals(topic)
                                && (topic.equals(key.topic())
                                        || key.topic().equals(record.property(PropertyNames.REAL_TOPIC)))
                                && key.uniqueKey().equals(record.property(PropertyNames.UNIQUE_KEY))
                                && MessageProperties.number(record.property(PropertyNames.TIMER_OUT_MS), -1)
                                        == key.dueMs();
                        return true;
                    },
                    scratch);
        }
        return found[0];
    }
}
