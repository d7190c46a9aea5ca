package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcTopic;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A topic with the offsets of its partitions at one moment.
 *
 * @param writable the number of leading partitions that accept sends
 */
record TopicState(String name, int writable, Map<String, String> attributes, List<LogRange> partitions) {
    static TopicAdmin.Purpose purpose(String topic) {
        if (topic.startsWith(JdbcNames.DEAD_LETTER_PREFIX)) {
            return TopicAdmin.Purpose.DEAD_LETTERS;
        }
        if (topic.startsWith(JdbcNames.RETRY_PREFIX)) {
            return TopicAdmin.Purpose.RETRY;
        }
        return NameEscaping.isReserved(topic) || topic.equals(AuditAdmin.TOPIC)
                ? TopicAdmin.Purpose.SYSTEM
                : TopicAdmin.Purpose.NORMAL;
    }

    boolean isReadOnly() {
        return attributes.containsKey(JdbcTopic.READ_ONLY);
    }

    Map<String, String> shownAttributes() {
        Map<String, String> shown = new TreeMap<>(attributes);
        shown.remove(JdbcTopic.READ_ONLY);
        return shown;
    }

    boolean is(TopicAdmin.Purpose purpose) {
        return purpose(name) == purpose;
    }

    long messages() {
        return partitions.stream().mapToLong(LogRange::count).sum();
    }

    /** Returns the number of messages ever stored. */
    long total() {
        return partitions.stream().mapToLong(LogRange::end).sum();
    }

    /** @param only the number of the partition to return; null for all partitions */
    List<LogRange> select(@Nullable Integer only) {
        if (only != null && (only < 0 || only >= partitions.size())) {
            throw AdminException.invalid("partition: " + only + " (expected: 0.." + (partitions.size() - 1) + ")");
        }
        return only == null ? partitions : List.of(partitions.get(only));
    }
}
