/** MQTT over WebSocket: the handshake and the framing. Start at {@link MqttWebSockets}. */
@NullMarked
package io.ternmq.http.websocket;

import org.jspecify.annotations.NullMarked;
