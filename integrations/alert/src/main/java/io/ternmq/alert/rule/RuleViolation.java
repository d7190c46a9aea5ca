package io.ternmq.alert.rule;

import io.ternmq.admin.AlertRule;

/**
 * A current violation of a rule.
 *
 * @param subject the group, topic or schedule; {@link #SERVER} for the server itself
 * @param canStartAlert false if this violation may only keep an existing alert firing, as for an abandoned group
 */
public record RuleViolation(String subject, long value, String text, boolean canStartAlert) {
    public static final String SERVER = AlertRule.SERVER;
}
