package io.ternmq;

/**
 * Selects which messages of a topic a consumer receives.
 *
 * @param kind the filter language
 * @param expression the filter expression
 */
public record Filter(Kind kind, String expression) {

    private static final Filter ALL = new Filter(Kind.TAG, "*");

    /** The filter languages. */
    public enum Kind {
        /** Tags separated by {@code ||}. */
        TAG,
        /** An SQL92 condition on message properties, as in a WHERE clause. */
        SQL
    }

    /**
     * Matches all messages.
     *
     * @return the filter
     */
    public static Filter all() {
        return ALL;
    }

    /**
     * Matches messages that have one of the tags.
     *
     * @param tags at least one tag
     * @return the filter
     */
    public static Filter tags(String... tags) {
        if (tags.length == 0) {
            throw new IllegalArgumentException("tags: none (expected: at least one)");
        }
        return new Filter(Kind.TAG, String.join(" || ", tags));
    }

    /**
     * Matches messages whose properties satisfy a condition. A property that is compared with a number is
     * compared by its value, so {@code 10.00} matches {@code price = 10}.
     *
     * @param condition a condition such as {@code price > 5.0 AND region = 'eu'}
     * @return the filter
     */
    public static Filter sql(String condition) {
        return new Filter(Kind.SQL, condition);
    }
}
