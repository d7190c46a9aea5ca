/**
 * MQTT 3.1.1 and 5, translated to commands of the shard. Start at {@link io.ternmq.mqtt.MqttServer}.
 *
 * <pre>
 *   connection   packets in and out, logins, limits
 *   session      subscriptions, who gets which message, what waits for whom
 *   follow       reads each message once, whoever sent it
 *   memory       one copy of each body, and what slow subscribers may hold
 *   message      a message as MQTT has it, and as the log keeps it
 *   topic        names and filters
 *   access       the way to the broker
 * </pre>
 */
@NullMarked
package io.ternmq.mqtt;

import org.jspecify.annotations.NullMarked;
