/**
 * The rules that decide which message a group gets next, for shards and databases alike. Start at
 * {@link io.ternmq.protocol.window.DeliveryWindow}.
 */
@NullMarked
package io.ternmq.protocol.window;

import org.jspecify.annotations.NullMarked;
