/**
 * Converts between MQTT application messages and log records. MQTT-specific fields are stored in properties prefixed
 * with {@code MQTT_}. Start at {@link io.ternmq.mqtt.message.ApplicationMessage}.
 */
@NullMarked
package io.ternmq.mqtt.message;

import org.jspecify.annotations.NullMarked;
