/** Traffic statistics and rate limiting. Start at {@link io.ternmq.broker.traffic.Traffic}. */
@NullMarked
package io.ternmq.broker.traffic;

import org.jspecify.annotations.NullMarked;
