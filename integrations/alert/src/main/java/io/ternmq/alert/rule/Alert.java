package io.ternmq.alert.rule;

import java.time.Instant;

/**
 * An alert.
 *
 * @param subject the group, topic or schedule; {@link RuleViolation#SERVER} for the server itself
 * @param since when the violation was first seen
 */
public record Alert(String rule, String subject, Instant since, String text) {
    public Key key() {
        return new Key(rule, subject);
    }

    /** Identifies an alert across evaluations. */
    public record Key(String rule, String subject) {}
}
