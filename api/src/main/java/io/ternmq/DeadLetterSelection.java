package io.ternmq;

import java.util.Optional;

/**
 * Selects dead letters. A dead letter must meet all conditions.
 *
 * <pre>{@code DeadLetterSelection.ALL.error("timed out").topic("orders").where(MessageSelection.ALL.from(deployed))}</pre>
 *
 * @param error a part of the last error
 * @param topic the original topic
 * @param messages further conditions, and the order of a list; its times are those at which they became dead letters
 */
public record DeadLetterSelection(Optional<String> error, Optional<String> topic, MessageSelection messages) {
    /** All dead letters, oldest first. */
    public static final DeadLetterSelection ALL =
            new DeadLetterSelection(Optional.empty(), Optional.empty(), MessageSelection.ALL);

    /**
     * Selects by the error of the last attempt.
     *
     * @param part a case-sensitive substring, in which {@code *} stands for any text; empty for the dead letters whose
     *     consumer has reported no error
     * @return a modified copy
     */
    public DeadLetterSelection error(String part) {
        return new DeadLetterSelection(Optional.of(part), topic, messages);
    }

    /**
     * Selects by original topic.
     *
     * @param name the topic, which need not exist any more
     * @return a modified copy
     */
    public DeadLetterSelection topic(String name) {
        return new DeadLetterSelection(error, Optional.of(name), messages);
    }

    /**
     * Selects by time, key, tag, body or properties.
     *
     * @param conditions replace the earlier ones of this method
     * @return a modified copy
     */
    public DeadLetterSelection where(MessageSelection conditions) {
        return new DeadLetterSelection(error, topic, conditions);
    }
}
