/**
 * Alerting. Start at {@link io.ternmq.alert.Alerts}: rules are evaluated against the server's metrics every few
 * seconds, and each channel gets one notification with the alerts that are new, resolved or due to be repeated.
 */
@NullMarked
package io.ternmq.alert;

import org.jspecify.annotations.NullMarked;
