/**
 * MQTT client connections: packet I/O, authentication and per-client limits. Start at
 * {@link io.ternmq.mqtt.connection.PacketReader}.
 */
@NullMarked
package io.ternmq.mqtt.connection;

import org.jspecify.annotations.NullMarked;
