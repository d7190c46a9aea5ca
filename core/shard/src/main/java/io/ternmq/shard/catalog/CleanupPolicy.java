package io.ternmq.shard.catalog;

import io.ternmq.protocol.naming.Names;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What retention does with a topic's messages; declared by the topic's attribute {@value #ATTRIBUTE}. */
public enum CleanupPolicy {
    /** Deletes messages when they are too old or the log is too large. */
    DELETE,
    /** Like {@link #DELETE}, but keeps the latest message per key in each queue. */
    COMPACTION;

    /** The attribute name, as in RocketMQ. */
    public static final String ATTRIBUTE = "cleanup.policy";

    /** Returns the declared policy, or {@link #DELETE} if it is missing or invalid. */
    static CleanupPolicy of(Map<String, String> attributes) {
        CleanupPolicy declared = parse(attributes.get(ATTRIBUTE));
        return declared == null ? DELETE : declared;
    }

    private static @Nullable CleanupPolicy parse(@Nullable String value) {
        return switch (value == null ? "" : value.toUpperCase(Locale.ROOT)) {
            case "", "DELETE" -> DELETE;
            case "COMPACTION", "COMPACT" -> COMPACTION;
            default -> null;
        };
    }

    /** Validates a topic's policy. Returns an error message, or null if it is valid. */
    public static @Nullable String problem(TopicConfig config) {
        String value = config.attributes().get(ATTRIBUTE);
        if (parse(value) == null) {
            return ATTRIBUTE + ": " + value + " (expected: DELETE or COMPACTION)";
        }
        boolean derived = config.name().startsWith(Names.RETRY_PREFIX)
                || config.name().startsWith(Names.DEAD_LETTER_PREFIX)
                || Names.isSystemTopic(config.name());
        return derived && of(config.attributes()) == COMPACTION
                ? ATTRIBUTE + ": " + value + " (expected: DELETE, since " + config.name() + " is written by the broker)"
                : null;
    }
}
