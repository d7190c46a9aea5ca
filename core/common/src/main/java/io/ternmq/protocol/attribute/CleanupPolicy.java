package io.ternmq.protocol.attribute;

import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What removes a topic's messages; declared by {@link TopicSetting#CLEANUP_POLICY}. */
public enum CleanupPolicy {
    /** Retention deletes the oldest messages. */
    DELETE,
    /** Compaction removes all but the latest message per key in each queue. Retention does not apply. */
    COMPACTION,
    /** Both apply, so retention also deletes a key's latest message. */
    COMPACTION_AND_DELETE;

    /** Returns the declared policy, or {@link #DELETE} if it is missing or invalid. */
    public static CleanupPolicy of(Map<String, String> attributes) {
        return Objects.requireNonNullElse(
                attributes.isEmpty() ? null : parse(attributes.getOrDefault(TopicSetting.CLEANUP_POLICY.key(), "")),
                DELETE);
    }

    /** Parses a comma-separated list of RocketMQ's or Kafka's words. Returns null if it is invalid. */
    public static @Nullable CleanupPolicy parse(String value) {
        if (value.isEmpty()) {
            return DELETE;
        }
        CleanupPolicy all = null;
        for (String word : value.toUpperCase(Locale.ROOT).split(",", -1)) {
            CleanupPolicy policy = switch (word.strip()) {
                case "DELETE" -> DELETE;
                case "COMPACTION", "COMPACT" -> COMPACTION;
                default -> null;
            };
            if (policy == null) {
                return null;
            }
            all = all == null || all == policy ? policy : COMPACTION_AND_DELETE;
        }
        return all;
    }

    public boolean compacts() {
        return this != DELETE;
    }

    public boolean deletes() {
        return this != COMPACTION;
    }
}
