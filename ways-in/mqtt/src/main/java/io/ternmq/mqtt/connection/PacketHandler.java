package io.ternmq.mqtt.connection;

import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.ternmq.mqtt.session.Session;

/** Dispatches the decoded packets of one connection, one at a time. Event loop only. */
final class PacketHandler {
    private static final int FAILURE = 0x80;
    private static final int WITH_WILL = 0x04;

    private final Connections connections;
    private final ClientConnection client;
    private final PublishHandler publishes;
    private boolean isConnecting;

    PacketHandler(Connections connections, ClientConnection client) {
        this.connections = connections;
        this.client = client;
        this.publishes = new PublishHandler(connections, client);
    }

    /**
     * Handles one packet.
     *
     * @param heapBytes the memory admitted for the request, charged until the response
     */
    void handle(MqttMessage packet, long heapBytes) {
        client.heard();
        if (packet.decoderResult().isFailure()) {
            Throwable cause = packet.decoderResult().cause();
            reject(
                    cause instanceof TooLongFrameException ? ReasonCode.PACKET_TOO_LARGE : ReasonCode.MALFORMED_PACKET,
                    String.valueOf(cause.getMessage()));
            return;
        }
        MqttMessageType type = packet.fixedHeader().messageType();
        Session session = client.session();
        if (type == MqttMessageType.CONNECT && !isConnecting) {
            isConnecting = true;
            client.hold(heapBytes);
            new ConnectHandler(connections, client).connect((MqttConnectMessage) packet);
        } else if (session == null || type == MqttMessageType.CONNECT) {
            client.end(ReasonCode.PROTOCOL_ERROR, type + " is not expected in this state");
        } else {
            handle(session, type, packet, heapBytes);
        }
    }

    private void handle(Session session, MqttMessageType type, MqttMessage packet, long heapBytes) {
        switch (type) {
            case PUBLISH -> publishes.publish(session, (MqttPublishMessage) packet, heapBytes);
            case PUBREL -> publishes.release(session, packetId(packet));
            case PUBACK -> session.acknowledged(packetId(packet));
            case PUBREC -> received(client, session, packet);
            case PUBCOMP -> session.completed(packetId(packet));
            case SUBSCRIBE -> {
                client.hold(heapBytes);
                new SubscribeHandler(connections, client).subscribe(session, (MqttSubscribeMessage) packet);
            }
            case UNSUBSCRIBE -> {
                client.hold(heapBytes);
                new SubscribeHandler(connections, client).unsubscribe(session, (MqttUnsubscribeMessage) packet);
            }
            case PINGREQ -> client.answer(Packets.PING_ANSWER);
            case DISCONNECT -> disconnect(session, packet);
            default -> client.end(ReasonCode.PROTOCOL_ERROR, type + " (expected: a packet that clients send)");
        }
    }

    private static int packetId(MqttMessage packet) {
        return ((MqttMessageIdVariableHeader) packet.variableHeader()).messageId();
    }

    private static void received(ClientConnection client, Session session, MqttMessage packet) {
        int packetId = packetId(packet);
        boolean isRefused = packet.variableHeader() instanceof MqttPubReplyMessageVariableHeader reply
                && (reply.reasonCode() & 0xFF) >= FAILURE;
        if (isRefused) {
            session.acknowledged(packetId);
        } else if (!session.received(packetId)) {
            client.answer(Packets.reply(
                    MqttMessageType.PUBREL, packetId, ReasonCode.PACKET_ID_NOT_FOUND, "", client.isFive()));
        } else {
            client.flush();
        }
    }

    private void disconnect(Session session, MqttMessage packet) {
        boolean isPeaceful = true;
        if (packet.variableHeader() instanceof MqttReasonCodeAndPropertiesVariableHeader header) {
            isPeaceful = (header.reasonCode() & 0xFF) != WITH_WILL && (header.reasonCode() & 0xFF) < FAILURE;
            MqttProperties properties = header.properties();
            if (properties.getProperty(MqttProperties.SESSION_EXPIRY_INTERVAL) instanceof IntegerProperty expiry) {
                connections.sessions().expireAfter(session, Integer.toUnsignedLong(expiry.value()));
            }
        }
        if (isPeaceful) {
            client.goesInPeace();
        }
        client.close();
    }

    /** Closes the connection because of a malformed or oversized packet. */
    void reject(int reason, String text) {
        connections.complaints().warn("garbage", "Closed the MQTT client " + client.remoteAddress() + ": " + text);
        client.end(reason, text);
    }
}
