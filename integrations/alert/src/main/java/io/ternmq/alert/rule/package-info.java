/** Alert rules, their evaluation, and the state of active alerts. Start at {@link io.ternmq.alert.rule.AlertRule}. */
@NullMarked
package io.ternmq.alert.rule;

import org.jspecify.annotations.NullMarked;
