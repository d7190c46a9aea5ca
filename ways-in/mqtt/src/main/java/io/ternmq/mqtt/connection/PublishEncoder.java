package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.ternmq.mqtt.message.Publication;
import io.ternmq.mqtt.session.Delivery;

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

    private final Delivery delivery;
    private final Publication message;
    private final int packetId;
    private final boolean isFive;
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
    PublishEncoder(Delivery delivery, Publication message, int packetId, boolean isFive, long secondsLeft) {
        this.delivery = delivery;
        this.message = message;
        this.packetId = packetId;
        this.isFive = isFive;
        this.secondsLeft = secondsLeft;
        this.topicBytes = ByteBufUtil.utf8Bytes(message.topic());
        int properties = message.properties().length + (secondsLeft == Long.MAX_VALUE ? 0 : 1 + Integer.BYTES);
        for (int identifier : delivery.identifiers()) {
            properties += 1 + variableBytes(identifier);
        }
        this.propertyBytes = properties;
        this.remainingBytes = Short.BYTES
                + topicBytes
                + (packetId == 0 ? 0 : Short.BYTES)
                + (isFive ? variableBytes(properties) + properties : 0)
                + message.payload().length;
    }

    int packetBytes() {
        return 1 + variableBytes(remainingBytes) + remainingBytes;
    }

    /** Writes everything but the payload. */
    void writeHeader(ByteBuf out, boolean isRepeated) {
        int qos = packetId == 0 ? 0 : Math.min(delivery.qos(), message.qos());
        out.writeByte(PUBLISH | (isRepeated ? DUP : 0) | qos << 1 | (delivery.isRetained() ? 1 : 0));
        writeVariable(out, remainingBytes);
        out.writeShort(topicBytes);
        int unused = ByteBufUtil.reserveAndWriteUtf8(out, message.topic(), topicBytes);
        if (packetId != 0) {
            out.writeShort(packetId);
        }
        if (isFive) {
            writeVariable(out, propertyBytes);
            out.writeBytes(message.properties());
            for (int identifier : delivery.identifiers()) {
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
