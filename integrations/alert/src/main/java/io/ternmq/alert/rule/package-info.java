/** Alert rules, their evaluation, and the state of active alerts. Start at {@link io.ternmq.admin.AlertRule}. */
@NullMarked
package io.ternmq.alert.rule;

import org.jspecify.annotations.NullMarked;
