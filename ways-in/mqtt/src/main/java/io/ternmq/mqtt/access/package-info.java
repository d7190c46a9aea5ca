/**
 * The broker context for MQTT: its event loop and the server's internal client. Start at
 * {@link io.ternmq.mqtt.access.MqttContext}.
 */
@NullMarked
package io.ternmq.mqtt.access;

import org.jspecify.annotations.NullMarked;
