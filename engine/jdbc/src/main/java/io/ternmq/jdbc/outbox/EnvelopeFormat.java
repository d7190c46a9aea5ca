package io.ternmq.jdbc.outbox;

import io.ternmq.Message;
import io.ternmq.jdbc.message.MessageRow;
import java.util.Optional;

/**
 * Says which relays can forward an {@linkplain OutboxEnvelopes envelope}, so that it waits for one of them in a rolling
 * deployment. A relay that finds a higher number than it knows holds the envelope's key back.
 *
 * <p>The row of a numbered envelope also has a mark in its column {@code half}. A marked row cannot be recalled, so its
 * envelope has no delay of its own.
 */
public enum EnvelopeFormat {
    /** Has neither a number nor a mark. */
    PLAIN(1),
    /** A keyed job, or its cancellation. */
    KEYED_JOB(2);

    private static final String PROPERTY = "outbox.format";
    private static final EnvelopeFormat NEWEST = KEYED_JOB;

    private final int number;

    EnvelopeFormat(int number) {
        this.number = number;
    }

    Message addTo(Message envelope) {
        return envelope.property(PROPERTY, Integer.toString(number));
    }

    /** Returns the value of {@code half} that hides the envelope from the releases which cannot relay it. */
    public static Optional<String> mark(Message envelope) {
        return Optional.ofNullable(envelope.properties().get(PROPERTY))
                .map(number -> Integer.parseInt(number) <= KEYED_JOB.number
                        ? OutboxRows.TAKEN
                        : OutboxRows.TAKEN + ' ' + number);
    }

    /** Returns why this release cannot relay the envelope; empty if it can. */
    static Optional<String> obstacle(MessageRow envelope) {
        String number = envelope.all().get(PROPERTY);
        if (number == null || (number.matches("\\d{1,9}") && Integer.parseInt(number) <= NEWEST.number)) {
            return Optional.empty();
        }
        return Optional.of("the message " + envelope.id() + " waits for an instance with a newer TernMQ; " + PROPERTY
                + ": " + number + " (expected: at most " + NEWEST.number + ")");
    }
}
