package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.mqtt.session.MqttDelivery;

/** Encodes a PUBLISH packet up to its payload, which all subscribers share (MQTT 5, section 3.3). */
final class PublishEncoder {
    static final int ALIAS_BYTES = 1 + Short.BYTES;
    private static final int DIGIT_BITS = 7;
    private static final int DIGIT_MASK = 0x7F;
    private static final int CONTINUES = 0x80;
    private static final byte[] NO_PROPERTIES = {};

    private final boolean isV5;
    private final int[] identifiers;
    private final int payloadBytes;
    private String topic;
    private int topicBytes;
    private int flags;
    private int packetId;
    private int alias;
    private byte[] properties = NO_PROPERTIES;
    private long secondsLeft = Long.MAX_VALUE;

    /** Creates a QoS 0 packet without message properties. */
    PublishEncoder(boolean isV5, String topic, int payloadBytes, boolean isRetained, int... identifiers) {
        this.isV5 = isV5;
        this.topic = topic;
        this.topicBytes = ByteBufUtil.utf8Bytes(topic);
        this.payloadBytes = payloadBytes;
        this.flags = isRetained ? PacketType.RETAIN_FLAG : 0;
        this.identifiers = identifiers;
    }

    /**
     * Creates the packet for a stored message.
     *
     * @param packetId 0 for QoS 0
     * @param secondsLeft the time until the message expires; {@link Long#MAX_VALUE} for never
     */
    static PublishEncoder of(
            boolean isV5,
            MqttDelivery delivery,
            ApplicationMessage message,
            int packetId,
            boolean isDuplicate,
            long secondsLeft) {
        PublishEncoder packet = new PublishEncoder(
                isV5, message.topic(), message.payload().length, delivery.isRetained(), delivery.identifiers());
        int qos = packetId == 0 ? 0 : Math.min(delivery.qos(), message.qos());
        packet.flags |= (isDuplicate ? PacketType.DUP_FLAG : 0) | qos << 1;
        packet.packetId = packetId;
        packet.properties = message.properties();
        packet.secondsLeft = secondsLeft;
        return packet;
    }

    String topic() {
        return topic;
    }

    /** @param isKnown whether the client knows the alias, which then replaces the topic name */
    void useAlias(int newAlias, boolean isKnown) {
        alias = newAlias;
        if (isKnown) {
            topic = "";
            topicBytes = 0;
        }
    }

    int packetBytes() {
        int remainingBytes = remainingBytes();
        return 1 + variableBytes(remainingBytes) + remainingBytes;
    }

    private int remainingBytes() {
        int propertyBytes = propertyBytes();
        return Short.BYTES
                + topicBytes
                + (packetId == 0 ? 0 : Short.BYTES)
                + (isV5 ? variableBytes(propertyBytes) + propertyBytes : 0)
                + payloadBytes;
    }

    private int propertyBytes() {
        int bytes = properties.length
                + (alias == 0 ? 0 : ALIAS_BYTES)
                + (secondsLeft == Long.MAX_VALUE ? 0 : 1 + Integer.BYTES);
        for (int identifier : identifiers) {
            bytes += 1 + variableBytes(identifier);
        }
        return bytes;
    }

    /** Writes everything but the payload. */
    void writeHeader(ByteBuf out) {
        out.writeByte(PacketType.PUBLISH.firstByte() | flags);
        writeVariable(out, remainingBytes());
        out.writeShort(topicBytes);
        ByteBufUtil.reserveAndWriteUtf8(out, topic, topicBytes);
        if (packetId != 0) {
            out.writeShort(packetId);
        }
        if (isV5) {
            writeVariable(out, propertyBytes());
            out.writeBytes(properties);
            for (int identifier : identifiers) {
                out.writeByte(PacketProperty.SUBSCRIPTION_IDENTIFIER.id());
                writeVariable(out, identifier);
            }
            if (secondsLeft != Long.MAX_VALUE) {
                out.writeByte(PacketProperty.MESSAGE_EXPIRY.id()).writeInt((int) secondsLeft);
            }
            if (alias != 0) {
                out.writeByte(PacketProperty.TOPIC_ALIAS.id()).writeShort(alias);
            }
        }
    }

    static int variableBytes(int value) {
        int count = 1;
        for (int rest = value >>> DIGIT_BITS; rest != 0; rest >>>= DIGIT_BITS) {
            count++;
        }
        return count;
    }

    static void writeVariable(ByteBuf out, int value) {
        int rest = value;
        for (; rest > DIGIT_MASK; rest >>>= DIGIT_BITS) {
            out.writeByte((rest & DIGIT_MASK) | CONTINUES);
        }
        out.writeByte(rest);
    }
}
