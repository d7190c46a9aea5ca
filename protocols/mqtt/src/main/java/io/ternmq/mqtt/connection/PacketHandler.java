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
import io.ternmq.mqtt.session.MqttSession;

/** Dispatches the decoded packets of one connection, one at a time. Event loop only. */
final class PacketHandler {
    private static final int FAILURE = 0x80;
    private static final int WITH_WILL = 0x04;

    private final MqttConnections mqttConnections;
    private final MqttConnection client;
    private final PublishHandler publishes;
    private boolean isConnecting;

    PacketHandler(MqttConnections mqttConnections, MqttConnection client) {
        this.mqttConnections = mqttConnections;
        this.client = client;
        this.publishes = new PublishHandler(mqttConnections, client);
    }

    /**
     * Handles one packet.
     *
     * @param heapBytes the memory admitted for the request, charged until the response
     */
    void handle(MqttMessage packet, long heapBytes) {
        client.markActive();
        if (packet.decoderResult().isFailure()) {
            Throwable cause = packet.decoderResult().cause();
            reject(
                    cause instanceof TooLongFrameException ? ReasonCode.PACKET_TOO_LARGE : ReasonCode.MALFORMED_PACKET,
                    String.valueOf(cause.getMessage()));
            return;
        }
        MqttMessageType type = packet.fixedHeader().messageType();
        MqttSession mqttSession = client.session();
        if (type == MqttMessageType.CONNECT && !isConnecting) {
            isConnecting = true;
            client.suspend(heapBytes);
            new ConnectHandler(mqttConnections, client).connect((MqttConnectMessage) packet);
        } else if (mqttSession == null || type == MqttMessageType.CONNECT) {
            client.end(ReasonCode.PROTOCOL_ERROR, type + " is not expected in this state");
        } else {
            handle(mqttSession, type, packet, heapBytes);
        }
    }

    private void handle(MqttSession mqttSession, MqttMessageType type, MqttMessage packet, long heapBytes) {
        switch (type) {
            case PUBLISH -> publishes.publish(mqttSession, (MqttPublishMessage) packet, heapBytes);
            case PUBREL -> publishes.release(mqttSession, packetId(packet));
            case PUBACK -> mqttSession.acknowledged(packetId(packet));
            case PUBREC -> received(client, mqttSession, packet);
            case PUBCOMP -> mqttSession.completed(packetId(packet));
            case SUBSCRIBE -> {
                client.suspend(heapBytes);
                new SubscribeHandler(mqttConnections, client).subscribe(mqttSession, (MqttSubscribeMessage) packet);
            }
            case UNSUBSCRIBE -> {
                client.suspend(heapBytes);
                new SubscribeHandler(mqttConnections, client).unsubscribe(mqttSession, (MqttUnsubscribeMessage) packet);
            }
            case PINGREQ -> client.reply(Packets.PINGRESP);
            case DISCONNECT -> disconnect(mqttSession, packet);
            default -> client.end(ReasonCode.PROTOCOL_ERROR, type + " (expected: a packet that clients send)");
        }
    }

    private static int packetId(MqttMessage packet) {
        return ((MqttMessageIdVariableHeader) packet.variableHeader()).messageId();
    }

    private static void received(MqttConnection client, MqttSession mqttSession, MqttMessage packet) {
        int packetId = packetId(packet);
        boolean isRejected = packet.variableHeader() instanceof MqttPubReplyMessageVariableHeader reply
                && (reply.reasonCode() & 0xFF) >= FAILURE;
        if (isRejected) {
            mqttSession.acknowledged(packetId);
        } else if (!mqttSession.received(packetId)) {
            client.reply(
                    Packets.reply(MqttMessageType.PUBREL, packetId, ReasonCode.PACKET_ID_NOT_FOUND, "", client.isV5()));
        } else {
            client.flush();
        }
    }

    private void disconnect(MqttSession mqttSession, MqttMessage packet) {
        boolean isNormalDisconnect = true;
        if (packet.variableHeader() instanceof MqttReasonCodeAndPropertiesVariableHeader header) {
            isNormalDisconnect = (header.reasonCode() & 0xFF) != WITH_WILL && (header.reasonCode() & 0xFF) < FAILURE;
            MqttProperties properties = header.properties();
            if (properties.getProperty(MqttProperties.SESSION_EXPIRY_INTERVAL) instanceof IntegerProperty expiry) {
                mqttConnections.sessions().expireAfter(mqttSession, Integer.toUnsignedLong(expiry.value()));
            }
        }
        if (isNormalDisconnect) {
            client.discardWill();
        }
        client.close();
    }

    /** Closes the connection because of a malformed or oversized packet. */
    void reject(int reason, String text) {
        mqttConnections.warnings().warn("garbage", "Closed the MQTT client " + client.remoteAddress() + ": " + text);
        client.end(reason, text);
    }
}
