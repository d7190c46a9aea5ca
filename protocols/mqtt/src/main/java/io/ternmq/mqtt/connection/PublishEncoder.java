package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.mqtt.session.MqttDelivery;

/**
 * Encodes a PUBLISH packet up to its payload (MQTT 5, section 3.3). Netty's encoder would copy the payload for each
 * subscriber and cannot compute the exact size in advance.
 */
final class PublishEncoder {
    private static final int PUBLISH = 0x30;
    private static final int DUP = 0x08;
    private static final int DIGIT_BITS = 7;
    private static final int DIGIT_MASK = 0x7F;
    private static final int CONTINUES = 0x80;

    private final MqttDelivery mqttDelivery;
    private final ApplicationMessage message;
    private final int packetId;
    private final boolean isV5;
    private final long secondsLeft;
    private final int topicBytes;
    private final int propertyBytes;
    private final int remainingBytes;

    /**
     * Computes the packet's size.
     *
     * @param packetId 0 for QoS 0
     * @param secondsLeft the time until the message expires; {@link Long#MAX_VALUE} for never
     */
    PublishEncoder(
            MqttDelivery mqttDelivery, ApplicationMessage message, int packetId, boolean isV5, long secondsLeft) {
        this.mqttDelivery = mqttDelivery;
        this.message = message;
        this.packetId = packetId;
        this.isV5 = isV5;
        this.secondsLeft = secondsLeft;
        this.topicBytes = ByteBufUtil.utf8Bytes(message.topic());
        int properties = message.properties().length + (secondsLeft == Long.MAX_VALUE ? 0 : 1 + Integer.BYTES);
        for (int identifier : mqttDelivery.identifiers()) {
            properties += 1 + variableBytes(identifier);
        }
        this.propertyBytes = properties;
        this.remainingBytes = Short.BYTES
                + topicBytes
                + (packetId == 0 ? 0 : Short.BYTES)
                + (isV5 ? variableBytes(properties) + properties : 0)
                + message.payload().length;
    }

    int packetBytes() {
        return 1 + variableBytes(remainingBytes) + remainingBytes;
    }

    /** Writes everything but the payload. */
    void writeHeader(ByteBuf out, boolean isDuplicate) {
        int qos = packetId == 0 ? 0 : Math.min(mqttDelivery.qos(), message.qos());
        out.writeByte(PUBLISH | (isDuplicate ? DUP : 0) | qos << 1 | (mqttDelivery.isRetained() ? 1 : 0));
        writeVariable(out, remainingBytes);
        out.writeShort(topicBytes);
        int unused = ByteBufUtil.reserveAndWriteUtf8(out, message.topic(), topicBytes);
        if (packetId != 0) {
            out.writeShort(packetId);
        }
        if (isV5) {
            writeVariable(out, propertyBytes);
            out.writeBytes(message.properties());
            for (int identifier : mqttDelivery.identifiers()) {
                out.writeByte(MqttProperties.SUBSCRIPTION_IDENTIFIER);
                writeVariable(out, identifier);
            }
            if (secondsLeft != Long.MAX_VALUE) {
                out.writeByte(MqttProperties.PUBLICATION_EXPIRY_INTERVAL).writeInt((int) secondsLeft);
            }
        }
    }

    private static int variableBytes(int value) {
        int count = 1;
        for (int rest = value >>> DIGIT_BITS; rest != 0; rest >>>= DIGIT_BITS) {
            count++;
        }
        return count;
    }

    private static void writeVariable(ByteBuf out, int value) {
        int rest = value;
        for (; rest > DIGIT_MASK; rest >>>= DIGIT_BITS) {
            out.writeByte((rest & DIGIT_MASK) | CONTINUES);
        }
        out.writeByte(rest);
    }
}
