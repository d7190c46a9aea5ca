package io.ternmq.spring;

import io.ternmq.Message;
import java.util.List;

/**
 * Thrown when the transaction has committed, but some of its sends or cancellations failed afterwards. Do not repeat
 * the transaction. Instead, send {@link #messages} again and repeat {@link #cancellations}.
 */
public final class NotSentAfterCommitException extends RuntimeException {

    private static final int LISTED_COUNT_MAX = 100;

    private final transient List<Message> messages;
    private final transient List<String> cancellations;

    NotSentAfterCommitException(List<Message> messages, List<String> cancellations, Throwable cause) {
        super(
                "the transaction has committed, but " + messages.size() + " of its messages could not be sent: "
                        + listed(messages)
                        + (cancellations.isEmpty()
                                ? ""
                                : ", and " + cancellations.size() + " could not be cancelled: "
                                        + listed(cancellations)),
                cause);
        this.messages = List.copyOf(messages);
        this.cancellations = List.copyOf(cancellations);
    }

    private static String listed(List<?> all) {
        return all.size() <= LISTED_COUNT_MAX ? all.toString() : all.subList(0, LISTED_COUNT_MAX) + " and more";
    }

    /**
     * Returns the messages that were not sent, or whose outcome is unknown.
     *
     * @return in the order of the sends
     */
    public List<Message> messages() {
        return messages;
    }

    /**
     * Returns the cancellations that failed.
     *
     * @return tokens for {@link TernTemplate#cancel(String)}
     */
    public List<String> cancellations() {
        return cancellations;
    }
}
