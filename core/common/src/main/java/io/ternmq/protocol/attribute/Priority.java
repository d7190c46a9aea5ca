package io.ternmq.protocol.attribute;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps priorities to queues. As in RocketMQ 5.5, a {@link MessageType#PRIORITY} topic has one queue per priority:
 * queue 0 is the lowest, and the last queue also holds all higher priorities. Lease consumers receive from the highest
 * queue first.
 */
public final class Priority {
    /**
     * The group attribute that sets the percentage of receive requests that get the highest priority first. The other
     * requests read the queues round-robin.
     */
    public static final String FACTOR = "priority.factor";

    public static final int FACTOR_MAX = 100;

    private Priority() {}

    public static boolean isDeclared(Map<String, String> topicAttributes) {
        String declared = topicAttributes.isEmpty() ? null : topicAttributes.get(TopicSetting.MESSAGE_TYPE.key());
        return declared != null && MessageType.parse(declared) == MessageType.PRIORITY;
    }

    /**
     * Returns the queue for a message of a priority topic.
     *
     * @param priority the message's property; empty or non-numeric means lowest
     * @param queues the topic's write queue count; 1 or more
     */
    public static int queueId(String priority, int queues) {
        long value = 0;
        for (int i = 0; i < priority.length(); i++) {
            int digit = priority.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return 0;
            }
            value = Math.min(10 * value + digit, Integer.MAX_VALUE);
        }
        return (int) Math.min(value, queues - 1);
    }

    /** Returns the error message for a send whose partition differs from the one that its priority selects. */
    public static String partitionMismatch(int named, int selected) {
        return "partition: " + named + " (expected: none or " + selected
                + ", as the priority selects the partition in a priority topic)";
    }

    /** Returns the percentage of requests served highest priority first; 100 by default. */
    public static int factor(Map<String, String> groupAttributes) {
        String text = groupAttributes.get(FACTOR);
        int factor = text == null ? FACTOR_MAX : parseFactor(text);
        return factor < 0 ? FACTOR_MAX : factor;
    }

    /** Returns an error message, or null if the value is valid. */
    public static @Nullable String problem(String factor) {
        return parseFactor(factor) < 0 ? FACTOR + ": " + factor + " (expected: 0.." + FACTOR_MAX + ")" : null;
    }

    /** Returns a negative number if the text is invalid. */
    private static int parseFactor(String text) {
        int value = 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            value = 10 * value + digit;
            if (value > FACTOR_MAX) {
                return -1;
            }
        }
        return text.isEmpty() ? -1 : value;
    }
}
