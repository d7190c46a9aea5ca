package io.ternmq.broker.admin;

import io.ternmq.protocol.filter.BadFilterException;
import io.ternmq.protocol.filter.RecordMatcher;
import io.ternmq.protocol.filter.SqlFilter;
import io.ternmq.protocol.message.BodyDecompression;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.TagHash;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects and orders the messages of a topic for browsing.
 *
 * @param partition null for all
 * @param from the earliest store time, inclusive; null for no limit
 * @param to the latest store time, exclusive; null for no limit
 * @param offset the offset to start at, which requires a partition; may be null
 * @param bodyBytesMax bodies are truncated to this size
 */
public record MessageQuery(
        String topic,
        @Nullable Integer partition,
        boolean newestFirst,
        @Nullable Instant from,
        @Nullable Instant to,
        @Nullable Long offset,
        Filter filter,
        int bodyBytesMax) {

    public MessageQuery {
        if (offset != null && partition == null) {
            throw AdminErrors.illegal("partition: none (expected: one, since there is an offset)");
        }
    }

    /**
     * Conditions that a message must meet. A null component matches everything.
     *
     * @param sql an SQL92 expression over the properties
     * @param text a substring of the UTF-8 body
     * @param key one of the message's keys
     */
    public record Filter(
            @Nullable String tag,
            @Nullable String sql,
            @Nullable String text,
            @Nullable String key) {
        public static final Filter ALL = new Filter(null, null, null);

        public Filter(@Nullable String tag, @Nullable String sql, @Nullable String text) {
            this(tag, sql, text, null);
        }

        int tagHash() {
            return tag == null ? 0 : TagHash.of(tag);
        }

        /** Compiles the filter for use by one thread. Throws if the SQL expression is invalid. */
        RecordFilter compile() {
            try {
                RecordMatcher matcher =
                        sql == null ? null : SqlFilter.compile(sql).matcher();
                String bytes = text == null
                        ? null
                        : new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
                return record -> (tag == null || tag.equals(record.property(PropertyNames.TAGS)))
                        && (key == null || hasKey(record, key))
                        && (matcher == null || matches(matcher, record))
                        && (bytes == null || body(record).contains(bytes));
            } catch (BadFilterException invalid) {
                throw AdminErrors.illegal("sql: " + invalid.getMessage());
            }
        }

        private static boolean hasKey(MessageRecord record, String key) {
            String keys = record.property(PropertyNames.KEYS);
            return keys != null && List.of(keys.split(" ", -1)).contains(key);
        }

        private static boolean matches(RecordMatcher matcher, MessageRecord record) {
            return matcher.matches(record.buffer(), record.recordIndex(), record.totalSize());
        }

        private static String body(MessageRecord record) {
            byte[] body = BodyDecompression.decompress(record.sysFlag(), record.body());
            return new String(body, StandardCharsets.ISO_8859_1);
        }
    }

    @FunctionalInterface
    interface RecordFilter {
        boolean passes(MessageRecord record);
    }
}
