package io.ternmq.alert;

import io.ternmq.admin.AlertAdmin;
import io.ternmq.admin.AlertRule;
import io.ternmq.alert.rule.Alert;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * Suppresses notifications for matching alerts for a period.
 *
 * @param rule a rule name pattern, with {@code *} as wildcard
 * @param subject a group, topic or schedule name pattern
 * @param untilMs the expiry in epoch milliseconds
 * @param reason may be empty
 */
public record AlertSilence(String id, String rule, String subject, long untilMs, String reason) {
    public static final long TIME_MS_MAX = TimeUnit.DAYS.toMillis(90);

    private static final int TEXT_CHARS_MAX = 300;

    public AlertSilence {
        if (rule.length() + subject.length() + reason.length() > TEXT_CHARS_MAX) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "reason: too long (expected: at most " + TEXT_CHARS_MAX + " characters in total)");
        }
    }

    AlertAdmin.Silence view() {
        return new AlertAdmin.Silence(id, rule, subject, Instant.ofEpochMilli(untilMs), reason);
    }

    boolean covers(Alert alert, long nowMs) {
        return nowMs < untilMs && AlertRule.matches(rule, alert.rule()) && AlertRule.matches(subject, alert.subject());
    }
}
