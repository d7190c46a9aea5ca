package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.terminal.UsageException;
import org.jspecify.annotations.Nullable;

/**
 * What a copy keeps of a message's partition. Kafka's producers choose a partition by its number, and all others by its
 * place in the route, so the operator decides if a target cannot keep both.
 */
public enum Keep {
    /** The count, the number and the place in the route; otherwise the copy is rejected. */
    ALL,
    NUMBERS,
    /** The place in the route, so that a key's copies are where TernMQ's partitioner sends its next message. */
    KEYS;

    public static final String HELP =
            "if the target cannot have the same partitions: keep each message's partition number (for Kafka's"
                    + " producers), or put it where its key goes (for all others)";

    /** @param option the value of {@code --keep}; null if it is absent */
    public static Keep parse(@Nullable String option) {
        if (option == null) {
            return ALL;
        }
        return switch (option) {
            case "numbers" -> NUMBERS;
            case "keys" -> KEYS;
            default -> throw new UsageException("--keep: '" + option + "' (expected: numbers or keys)");
        };
    }

    /** Throws unless the operator has chosen. */
    void requireChosen(String topic, String problem) {
        if (this == ALL) {
            throw new InvalidRequestException("topic '" + NameEscaping.unescape(topic) + "' in the target: " + problem
                    + "; to copy it anyway, add '--keep numbers' if Kafka's producers write it, or else '--keep keys'");
        }
    }
}
