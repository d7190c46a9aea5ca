/**
 * The broker context for MQTT: its event loop and the server's internal client. Start at
 * {@link io.ternmq.mqtt.context.MqttContext}.
 */
@NullMarked
package io.ternmq.mqtt.context;

import org.jspecify.annotations.NullMarked;
