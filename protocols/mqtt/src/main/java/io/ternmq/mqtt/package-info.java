/**
 * Protocol adapter for MQTT 3.1.1 and 5. Start at {@link io.ternmq.mqtt.MqttServer}.
 * <pre>
 *   connection   packet I/O, authentication, limits
 *   session      subscriptions, message routing, per-session queues
 *   follow       tails the log, reading each message once regardless of its protocol
 *   memory       shared payloads and the memory limits of slow subscribers
 *   message      conversion between MQTT messages and log records
 *   topic        topic names and filters
 *   access       the broker context
 * </pre>
 */
@NullMarked
package io.ternmq.mqtt;

import org.jspecify.annotations.NullMarked;
