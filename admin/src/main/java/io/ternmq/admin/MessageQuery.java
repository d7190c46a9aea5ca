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

        /** Throws {@link AdminException} for an empty text or expression, which every message would match. */
        public Filter {
            if ("".equals(text)) {
                throw AdminException.invalidValue("text", "''", "a text that is not empty");
            } else if (sql != null && sql.isBlank()) {
                throw AdminException.invalidValue("sql", "'" + sql + "'", "a condition");
            }
        }

        public Filter(@Nullable String tag, @Nullable String sql, @Nullable String text) {
            this(tag, sql, text, null);
        }

        /**
         * Adds the condition that a message was sent with this ordering key. It is part of the expression, because a
         * leader of an older version would ignore a new component, and then select every message.
         *
         * @param orderingKey null for no such condition
         */
        public Filter withOrderingKey(@Nullable String orderingKey) {
            if (orderingKey == null) {
                return this;
            }
            String condition = MessageKeys.ORDERING_KEY_PROPERTY + " = '" + orderingKey.replace("'", "''") + "'";
            return new Filter(tag, sql == null ? condition : condition + " AND (" + sql + ")", text, key);
        }
    }
}
