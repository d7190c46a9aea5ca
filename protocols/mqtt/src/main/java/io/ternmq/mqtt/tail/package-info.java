/**
 * Tails the log, reading each message once for all subscribers regardless of the protocol that produced it. A queue is
 * tailed as soon as a subscription may match it. Start at {@link io.ternmq.mqtt.tail.LogTailers}.
 */
@NullMarked
package io.ternmq.mqtt.tail;

import org.jspecify.annotations.NullMarked;
