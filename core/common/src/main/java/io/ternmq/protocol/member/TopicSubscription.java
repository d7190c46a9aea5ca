package io.ternmq.protocol.member;

import io.ternmq.protocol.filter.BadFilterException;
import io.ternmq.protocol.filter.RecordFilter;
import io.ternmq.protocol.filter.SqlFilter;
import io.ternmq.protocol.message.TagHash;
import java.util.Arrays;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A group's subscription to a topic, with its filter. Immutable. */
public final class TopicSubscription {
    /** The expression that matches every message. */
    public static final String EVERYTHING = "*";

    /** Expressions of this type are tags, separated by {@code ||}. */
    public static final String TYPE_TAG = "TAG";

    /** Expressions of this type are written in SQL92, over the properties of messages. */
    public static final String TYPE_SQL = "SQL92";

    /**
     * The maximum length of an expression, which stays in memory while it is in use. SQL expressions have a lower
     * limit.
     */
    public static final int EXPRESSION_CHARS_MAX = 16_384;

    private static final int OBJECT_BYTES = 200;
    private static final int FILTER_BYTES_PER_CHAR = 16;
    private static final int[] NO_HASHES = {};

    private final String topic;
    private final String expressionType;
    private final String expression;
    private final long version;
    private final int[] tagHashes;
    private final Compiled compiled;

    private TopicSubscription(String topic, String expressionType, String expression, long version, Compiled compiled) {
        this.topic = topic;
        this.expressionType = expressionType;
        this.expression = expression;
        this.version = version;
        this.compiled = compiled;
        this.tagHashes = compiled.tagHashes;
    }

    /**
     * Creates a subscription with a protocol-specific filter.
     *
     * @param expressionType the name of the protocol
     * @param expression the client's expression, for display
     * @param matcher creates a filter for use by one thread
     */
    public static TopicSubscription withFilter(
            String topic, String expressionType, String expression, Supplier<RecordFilter> matcher) {
        return new TopicSubscription(
                topic, expressionType, expression, 0, new Compiled(NO_HASHES, null, null, matcher));
    }

    /** A compiled expression: tag hashes, a filter, or a parse error. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Compiled(
            int[] tagHashes,
            @Nullable SqlFilter filter,
            @Nullable String problem,
            @Nullable Supplier<RecordFilter> matcher) {
        /** Shared, because each fetch of a Kafka consumer and each read for MQTT has this filter. */
        static final Compiled ALL = ofTags(Set.of());

        Compiled(int[] tagHashes, @Nullable SqlFilter filter, @Nullable String problem) {
            this(tagHashes, filter, problem, filter == null ? null : filter::matcher);
        }

        static Compiled ofTags(Set<String> tags) {
            return new Compiled(hashesOf(tags), null, null);
        }

        static Compiled ofSql(String expression) {
            try {
                return new Compiled(NO_HASHES, SqlFilter.compile(expression), null);
            } catch (BadFilterException e) {
                return new Compiled(NO_HASHES, null, e.getMessage());
            }
        }

        static Compiled ofTooLong(int chars) {
            return new Compiled(
                    NO_HASHES,
                    null,
                    "subscription: " + chars + " characters (expected: at most " + EXPRESSION_CHARS_MAX + ")");
        }

        static Compiled ofUnknownType(String type) {
            return new Compiled(
                    NO_HASHES, null, "subscription type " + type + " (expected: " + TYPE_TAG + " or " + TYPE_SQL + ")");
        }
    }

    /**
     * Parses an expression. An invalid one has a {@link #problem} and matches nothing.
     *
     * @param expressionType {@link #TYPE_TAG} (also if empty) or {@link #TYPE_SQL}
     */
    public static TopicSubscription parse(String topic, String expressionType, String expression, long version) {
        if (expression.length() > EXPRESSION_CHARS_MAX) {
            return new TopicSubscription(topic, expressionType, "", version, Compiled.ofTooLong(expression.length()));
        }
        if (expressionType.equals(TYPE_SQL)) {
            return new TopicSubscription(topic, TYPE_SQL, expression, version, Compiled.ofSql(expression));
        }
        if (!expressionType.isEmpty() && !expressionType.equals(TYPE_TAG)) {
            return new TopicSubscription(
                    topic, expressionType, expression, version, Compiled.ofUnknownType(expressionType));
        }
        if (expression.isEmpty() || expression.equals(EVERYTHING)) {
            return new TopicSubscription(topic, TYPE_TAG, EVERYTHING, version, Compiled.ALL);
        }
        return new TopicSubscription(topic, TYPE_TAG, expression, version, Compiled.ofTags(tagsOf(expression)));
    }

    public String topic() {
        return topic;
    }

    /** Returns {@link #TYPE_TAG}, {@link #TYPE_SQL} or a type name supplied by the client. */
    public String expressionType() {
        return expressionType;
    }

    /** Returns the expression as the client wrote it; {@link #EVERYTHING} if there was none. */
    public String expression() {
        return expression;
    }

    /** Returns the client-assigned version, which increases with each change. */
    public long version() {
        return version;
    }

    /**
     * Returns the sorted tags; empty if tags are not filtered. Parsed on each call, because caching would take ten
     * times the memory of the text.
     */
    public Set<String> tags() {
        return tagHashes.length == 0 ? Set.of() : tagsOf(expression);
    }

    public int heldBytes() {
        int textBytes = Character.BYTES * (topic.length() + expressionType.length() + expression.length());
        int filterBytes = compiled.filter == null ? 0 : FILTER_BYTES_PER_CHAR * expression.length();
        return OBJECT_BYTES + textBytes + filterBytes + Integer.BYTES * tagHashes.length;
    }

    /** Returns the tag hashes in ascending order; empty if tags are not filtered. Do not modify the array. */
    public int[] tagHashes() {
        return tagHashes;
    }

    /** Returns whether a message with this tag hash may match. */
    public boolean mayMatch(int tagHash) {
        return tagHashes.length == 0 || Arrays.binarySearch(tagHashes, tagHash) >= 0;
    }

    public boolean isByTag() {
        return expressionType.equals(TYPE_TAG);
    }

    /** Returns the SQL filter; null for a tag subscription or one with a {@link #problem}. */
    public @Nullable SqlFilter filter() {
        return compiled.filter;
    }

    /**
     * Returns a factory of single-threaded record filters; null for a tag subscription or one with a {@link #problem}.
     */
    public @Nullable Supplier<RecordFilter> matcher() {
        return compiled.matcher;
    }

    /** Returns why the expression is invalid; null if it is valid. */
    public @Nullable String problem() {
        return compiled.problem;
    }

    @Override
    public String toString() {
        return topic + " " + expressionType + " '" + expression + "' v" + version;
    }

    private static Set<String> tagsOf(String expression) {
        Set<String> tags = new TreeSet<>();
        int from = 0;
        while (from <= expression.length()) {
            int end = expression.indexOf("||", from);
            int to = end < 0 ? expression.length() : end;
            String tag = expression.substring(from, to).trim();
            if (!tag.isEmpty()) {
                tags.add(tag);
            }
            from = to + 2;
        }
        return Collections.unmodifiableSet(tags);
    }

    private static int[] hashesOf(Set<String> tags) {
        return tags.stream().mapToInt(TagHash::of).sorted().toArray();
    }
}
