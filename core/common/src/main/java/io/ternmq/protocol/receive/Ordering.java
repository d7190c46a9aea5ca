package io.ternmq.protocol.receive;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Which of a partition's messages wait for earlier ones, when they are consumed by lease. From weakest to strongest.
 */
public enum Ordering {
    NONE,
    /** A message waits for the earlier ones with its ordering key. One without a key waits for none. */
    KEYS,
    /** Like {@link #KEYS}, and the messages without an ordering key count as one key. */
    ALL;

    /** The group attribute that turns {@link #KEYS} into {@link #NONE} for all consumers of the group. */
    public static final String UNORDERED = "unordered";

    /** Returns the ordering for a consumer that asks for this one, in a group with these attributes. */
    public Ordering inGroup(Map<String, String> attributes) {
        return this == KEYS && "true".equals(attributes.get(UNORDERED)) ? NONE : this;
    }

    /** Returns whether a message with this ordering key, which is empty for none, keeps its order. */
    public boolean covers(String orderingKey) {
        return this == ALL || (this == KEYS && !orderingKey.isEmpty());
    }

    public static Ordering stronger(Ordering one, Ordering other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    /** Returns an error message for a value of {@link #UNORDERED}, or null if it is valid. */
    public static @Nullable String problem(String value) {
        return value.equals("true") || value.equals("false")
                ? null
                : UNORDERED + ": " + value + " (expected: true or false)";
    }
}
