package io.ternmq.broker.manage;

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
 * Which messages of a topic are looked at, and in which order.
 *
 * @param topic their topic
 * @param partition the only partition, or null for all
 * @param newestFirst whether the newest come first
 * @param from stored then or later; null for the oldest that are kept
 * @param to stored before then; null for the newest
 * @param offset of the first one; only with a partition, else null
 * @param filter which of them
 * @param bodyBytesMax so much of each body at most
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

    /** Checks that the parts fit together. */
    public MessageQuery {
        if (offset != null && partition == null) {
            throw Refuse.illegal("partition: none (expected: one, since there is an offset)");
        }
    }

    /**
     * Which messages pass; null lets all pass.
     *
     * @param tag their tag
     * @param sql an SQL92 expression over their properties
     * @param text their body contains it, in UTF-8
     * @param key one of their keys
     */
    public record Filter(
            @Nullable String tag,
            @Nullable String sql,
            @Nullable String text,
            @Nullable String key) {
        /** Everything. */
        public static final Filter ALL = new Filter(null, null, null);

        /** A filter that passes any key. */
        public Filter(@Nullable String tag, @Nullable String sql, @Nullable String text) {
            this(tag, sql, text, null);
        }

        int tagHash() {
            return tag == null ? 0 : TagHash.of(tag);
        }

        /** @return what looks at records, for one thread; refuses an expression that cannot be understood */
        Test test() {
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
            } catch (BadFilterException wrong) {
                throw Refuse.illegal("sql: " + wrong.getMessage());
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

    /** Looks at a record. */
    @FunctionalInterface
    interface Test {
        boolean passes(MessageRecord record);
    }
}
