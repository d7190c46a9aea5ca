package io.ternmq.jdbc.admin;

import io.ternmq.Partition;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.protocol.message.KeyLookup;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A stored message whose body has not been read.
 *
 * @param row with an empty body
 * @param hasText whether the body contains the text that the query asked for
 */
record LogEntry(LogRange range, MessageRow row, int bodyBytes, boolean hasText) {
    static final Comparator<LogEntry> OLDEST_FIRST = Comparator.<LogEntry>comparingLong(entry -> entry.row.storedMs())
            .thenComparingInt(entry -> entry.range.id())
            .thenComparingLong(LogEntry::offset);

    long offset() {
        return row.pos();
    }

    LogRows.Location location() {
        return new LogRows.Location(range, offset());
    }

    @Nullable
    String property(String name) {
        return row.all().get(name);
    }

    boolean hasKey(String key) {
        return KeyLookup.matches(row.all(), key);
    }

    /**
     * Returns an id such as {@code orders/database/0/4}. A dead letter's id ends with its store time, because a failover
     * can give its offset to another dead letter, which a retry would then edit and resolve.
     */
    String offsetId() {
        String id = range.part().partition() + "/" + offset();
        return TopicState.purpose(range.topic()) == TopicAdmin.Purpose.DEAD_LETTERS ? id + "@" + row.storedMs() : id;
    }

    MessageView view(byte[] body) {
        return view(row, range.part().partition(), offsetId(), bodyBytes, body);
    }

    static MessageView view(MessageRow row, Partition partition, String offsetId, int bodyBytes, byte[] body) {
        Map<String, String> properties = new LinkedHashMap<>(row.all());
        properties.put(PropertyNames.UNIQUE_KEY, row.id());
        return new MessageView(
                row.id(),
                offsetId,
                partition.topic(),
                partition.id(),
                row.pos(),
                properties.get(PropertyNames.KEYS),
                properties.get(PropertyNames.TAGS),
                Instant.ofEpochMilli(row.sentMs()),
                Instant.ofEpochMilli(row.storedMs()),
                "",
                row.retries(),
                properties,
                bodyBytes,
                body,
                false,
                null);
    }
}
