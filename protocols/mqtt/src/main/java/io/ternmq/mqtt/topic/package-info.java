/** MQTT topic names and filters: their mapping to broker topics, and subscription matching. */
@NullMarked
package io.ternmq.mqtt.topic;

import org.jspecify.annotations.NullMarked;
