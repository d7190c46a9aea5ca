package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.terminal.UsageException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a copy keeps of a message's partition. Kafka's producers choose a partition by its number, and all others by its
 * place in the route, so the operator decides if a target cannot keep both.
 */
public enum Keep {
    /** Like {@link #ALL} where the target allows it, and otherwise like {@link #KEYS}, with a warning. */
    DEFAULT,
    /** The count, the number and the place in the route; otherwise the copy is rejected. */
    ALL,
    NUMBERS,
    /** The place in the route, so that a key's copies are where TernMQ's partitioner sends its next message. */
    KEYS;

    public static final String HELP =
            "if the target cannot have the same partitions: keep each message's partition number (for Kafka's"
                    + " producers), or put it where its key goes (for all others; the default, with a warning), or fail (all)";

    /** @param option the value of {@code --keep}; null if it is absent */
    public static Keep parse(@Nullable String option) {
        if (option == null) {
            return DEFAULT;
        }
        return switch (option) {
            case "all" -> ALL;
            case "numbers" -> NUMBERS;
            case "keys" -> KEYS;
            default -> throw new UsageException("--keep: '" + option + "' (expected: numbers, keys or all)");
        };
    }

    /** Reports that the target cannot keep everything, unless the operator has chosen what to keep. */
    void onMismatch(String topic, String problem, Consumer<String> notices) {
        String subject = "topic '" + NameEscaping.unescape(topic) + "' in the target: " + problem;
        if (this == ALL) {
            throw new InvalidRequestException(subject
                    + "; to copy it anyway, use '--keep numbers' if Kafka's producers write it, or else '--keep keys'");
        } else if (this == DEFAULT) {
            notices.accept(subject + ". Its messages follow their keys, so their partition numbers change; if Kafka's"
                    + " producers write it, copy it with '--keep numbers' instead");
        }
    }
}
