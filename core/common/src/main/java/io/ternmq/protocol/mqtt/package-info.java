/** MQTT topic names and filters, and their mapping to broker topics. */
@NullMarked
package io.ternmq.protocol.mqtt;

import org.jspecify.annotations.NullMarked;
