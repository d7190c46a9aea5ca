package io.ternmq.alert.rule;

/**
 * A current violation of a rule.
 *
 * @param subject the group, topic or schedule; {@link #SERVER} for the server itself
 * @param canStartAlert whether this may start a new alert; false for an abandoned group, which only keeps an existing alert
 *     firing
 */
public record RuleViolation(String subject, long value, String text, boolean canStartAlert) {
    public static final String SERVER = "server";
}
