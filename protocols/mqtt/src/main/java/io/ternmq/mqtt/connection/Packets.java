package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the server's packets other than PUBLISH, in the client's protocol version. A reason string is left out if
 * the client wants none, or if it would exceed the client's Maximum Packet Size.
 */
final class Packets {
    private static final int REASON_CHARS_MAX = 512;
    private static final int ASSIGNED_CLIENT_ID = 0x12;
    private static final int SERVER_KEEP_ALIVE = 0x13;
    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");
    private static final byte[] NONE = {};

    // The CONNACK return codes of MQTT 3.
    private static final int UNACCEPTABLE_VERSION = 1;
    private static final int IDENTIFIER_REJECTED = 2;
    private static final int UNAVAILABLE = 3;
    private static final int BAD_USER_NAME_OR_PASSWORD = 4;
    private static final int UNAUTHORIZED = 5;

    private Packets() {}

    /**
     * Encodes a successful CONNACK.
     *
     * @param expiryS the Session Expiry Interval if it differs from the requested one, or {@link ClientPacket#ABSENT}
     * @param keepAliveS likewise, the Server Keep Alive
     */
    static byte[] connAck(
            ClientOptions client,
            boolean sessionPresent,
            MqttConnectionLimits limits,
            long expiryS,
            int keepAliveS,
            @Nullable String assignedId) {
        byte[] header = {(byte) (sessionPresent && client.level() != ClientOptions.MQTT_3_1 ? 1 : 0), 0};
        if (!client.isV5()) {
            return packet(PacketType.CONNACK, header, null, NONE);
        }
        ByteBuf properties = Unpooled.buffer();
        properties.writeByte(PacketProperty.MAXIMUM_PACKET_SIZE.id()).writeInt(limits.packetBytesMax());
        properties.writeByte(PacketProperty.RECEIVE_MAXIMUM.id()).writeShort(limits.receiveMax());
        properties.writeByte(PacketProperty.TOPIC_ALIAS_MAXIMUM.id()).writeShort(limits.topicAliasesMax());
        if (expiryS != ClientPacket.ABSENT) {
            properties.writeByte(PacketProperty.SESSION_EXPIRY.id()).writeInt((int) expiryS);
        }
        if (keepAliveS != ClientPacket.ABSENT) {
            properties.writeByte(SERVER_KEEP_ALIVE).writeShort(keepAliveS);
        }
        if (assignedId != null) {
            properties.writeBytes(textProperty(ASSIGNED_CLIENT_ID, assignedId));
        }
        return packet(PacketType.CONNACK, header, ByteBufUtil.getBytes(properties), NONE);
    }

    /**
     * Encodes a CONNACK that rejects the client. Returns null if MQTT 3 has no code for the reason, in which case the
     * connection is just closed.
     */
    static byte @Nullable [] connectRejection(ClientOptions client, int reason, String text) {
        if (client.isV5()) {
            return withReason(client, PacketType.CONNACK, new byte[] {0, (byte) reason}, text, NONE);
        }
        int code = switch (reason) {
            case ReasonCode.UNSUPPORTED_VERSION -> UNACCEPTABLE_VERSION;
            case ReasonCode.CLIENT_ID_INVALID -> IDENTIFIER_REJECTED;
            case ReasonCode.SERVER_UNAVAILABLE, ReasonCode.QUOTA_EXCEEDED -> UNAVAILABLE;
            case ReasonCode.BAD_CREDENTIALS -> BAD_USER_NAME_OR_PASSWORD;
            case ReasonCode.NOT_AUTHORIZED -> UNAUTHORIZED;
            default -> 0;
        };
        return code == 0 ? null : packet(PacketType.CONNACK, new byte[] {0, (byte) code}, null, NONE);
    }

    /** Encodes a PUBACK, PUBREC, PUBREL or PUBCOMP. */
    static byte[] reply(ClientOptions client, PacketType type, int packetId, int reason, String text) {
        byte high = (byte) (packetId >> Byte.SIZE);
        if (reason == ReasonCode.SUCCESS || !client.isV5()) {
            return new byte[] {(byte) type.firstByte(), Short.BYTES, high, (byte) packetId};
        }
        byte[] header = {high, (byte) packetId, (byte) reason};
        return withReason(client, type, header, client.wantsReasons() ? text : "", NONE);
    }

    /** Encodes a SUBACK or UNSUBACK. MQTT 3 has a single failure code for SUBACK, and no codes for UNSUBACK. */
    static byte[] filterResults(ClientOptions client, PacketType type, int packetId, List<Integer> codes, String text) {
        byte[] header = {(byte) (packetId >> Byte.SIZE), (byte) packetId};
        byte[] payload = new byte[client.isV5() || type == PacketType.SUBACK ? codes.size() : 0];
        for (int i = 0; i < payload.length; i++) {
            int code = codes.get(i);
            payload[i] = (byte) (client.isV5() ? code : Math.min(code, ReasonCode.UNSPECIFIED));
        }
        return client.isV5()
                ? withReason(client, type, header, client.wantsReasons() ? text : "", payload)
                : packet(type, header, null, payload);
    }

    static byte[] pingResponse() {
        return packet(PacketType.PINGRESP, NONE, null, NONE);
    }

    /** Encodes the DISCONNECT of MQTT 5. */
    static byte[] disconnect(ClientOptions client, int reason, String text) {
        return withReason(client, PacketType.DISCONNECT, new byte[] {(byte) reason}, text, NONE);
    }

    private static byte[] withReason(
            ClientOptions client, PacketType type, byte[] header, String text, byte[] payload) {
        if (!text.isEmpty()) {
            byte[] reason = textProperty(PacketProperty.REASON_STRING.id(), abbreviate(text));
            byte[] packet = packet(type, header, reason, payload);
            if (packet.length <= client.packetBytesMax()) {
                return packet;
            }
        }
        return packet(type, header, NONE, payload);
    }

    /**
     * Shortens a text that quotes a client's input, and replaces characters that could forge a log line or that clients
     * reject.
     */
    static String abbreviate(String text) {
        int keptChars = REASON_CHARS_MAX / 2;
        String shortened = text.length() > REASON_CHARS_MAX
                ? text.substring(0, keptChars) + "..." + text.substring(text.length() - keptChars)
                : text;
        return CONTROL.matcher(shortened).replaceAll("?");
    }

    private static byte[] textProperty(int id, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        byte[] property = new byte[1 + Short.BYTES + bytes.length];
        Unpooled.wrappedBuffer(property)
                .clear()
                .writeByte(id)
                .writeShort(bytes.length)
                .writeBytes(bytes);
        return property;
    }

    /** @param properties null for a packet without a property length */
    private static byte[] packet(PacketType type, byte[] header, byte @Nullable [] properties, byte[] payload) {
        int propertyBytes =
                properties == null ? 0 : PublishEncoder.variableBytes(properties.length) + properties.length;
        int remainingBytes = header.length + propertyBytes + payload.length;
        byte[] packet = new byte[1 + PublishEncoder.variableBytes(remainingBytes) + remainingBytes];
        ByteBuf out = Unpooled.wrappedBuffer(packet).clear().writeByte(type.firstByte());
        PublishEncoder.writeVariable(out, remainingBytes);
        out.writeBytes(header);
        if (properties != null) {
            PublishEncoder.writeVariable(out, properties.length);
            out.writeBytes(properties);
        }
        out.writeBytes(payload);
        return packet;
    }
}
