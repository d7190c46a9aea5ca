/**
 * Deduplicates sends that clients retry because the response was lost in a failover. Start at
 * {@link io.ternmq.broker.repeat.RetriedSends}.
 */
@NullMarked
package io.ternmq.broker.repeat;

import org.jspecify.annotations.NullMarked;
