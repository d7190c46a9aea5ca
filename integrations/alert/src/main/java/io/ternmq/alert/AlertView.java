package io.ternmq.alert;

import io.ternmq.alert.rule.Alert;

/**
 * An active alert.
 *
 * @param silenced whether notifications are currently suppressed
 */
public record AlertView(Alert alert, boolean silenced) {}
