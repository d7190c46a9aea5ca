/** Connections of MQTT clients: packets in, packets out, who a client is, and what it may make the server keep. Start at {@link
 * io.ternmq.mqtt.connection.PacketReader}. */
@NullMarked
package io.ternmq.mqtt.connection;

import org.jspecify.annotations.NullMarked;
