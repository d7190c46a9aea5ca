package io.ternmq.admin;

import java.time.Instant;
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
        @Name String topic,
        @Nullable Integer partition,
        boolean newestFirst,
        @Nullable Instant from,
        @Nullable Instant to,
        @Nullable Long offset,
        Filter filter,
        int bodyBytesMax) {

    public MessageQuery {
        if (offset != null && partition == null) {
            throw AdminException.invalid("partition: none (expected: one, since there is an offset)");
        }
    }

    public MessageQuery inPartition(@Nullable Integer other) {
        return new MessageQuery(topic, other, newestFirst, from, to, offset, filter, bodyBytesMax);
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
    }
}
