package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;

/**
 * Reads MQTT's data types (MQTT 5, section 1.5) from the bytes of one packet. Every method throws
 * {@link PacketRejection} if the field is malformed or does not fit.
 */
record PacketInput(ByteBuf bytes) {
    private static final int DIGITS_MAX = 4;
    private static final int DIGIT_BITS = 7;
    private static final int DIGIT_MASK = 0x7F;
    private static final int REPLACEMENT = 0xFFFD;

    boolean hasMore() {
        return bytes.isReadable();
    }

    int oneByte(String field) {
        return require(1, field).readUnsignedByte();
    }

    int twoBytes(String field) {
        return require(Short.BYTES, field).readUnsignedShort();
    }

    long fourBytes(String field) {
        return require(Integer.BYTES, field).readUnsignedInt();
    }

    /** @param isStrict whether to reject more bytes than the value needs, which only MQTT 5 forbids */
    int variableInteger(String field, boolean isStrict) {
        int value = 0;
        for (int digit = 0; digit < DIGITS_MAX; digit++) {
            int next = oneByte(field);
            value |= (next & DIGIT_MASK) << (DIGIT_BITS * digit);
            if (next == 0 && digit > 0 && isStrict) {
                throw PacketRejection.malformed(
                        field + ": " + (digit + 1) + " bytes (expected: the shortest encoding)");
            }
            if (next <= DIGIT_MASK) {
                return value;
            }
        }
        throw PacketRejection.malformed(field + ": more than " + DIGITS_MAX + " bytes");
    }

    String text(String field) {
        int length = twoBytes(field);
        int index = bytes.readerIndex();
        String text = new String(copy(length, field), StandardCharsets.UTF_8);
        // Decoding replaces malformed bytes with U+FFFD, which may also have been sent.
        if (text.indexOf(REPLACEMENT) >= 0 && !ByteBufUtil.isText(bytes, index, length, StandardCharsets.UTF_8)) {
            throw PacketRejection.malformed(field + ": malformed (expected: UTF-8)");
        }
        if (text.indexOf(0) >= 0) {
            throw PacketRejection.malformed(field + ": contains U+0000");
        }
        return text;
    }

    byte[] binary(String field) {
        return copy(twoBytes(field), field);
    }

    byte[] rest() {
        return copy(bytes.readableBytes(), "payload");
    }

    PacketInput part(int length, String field) {
        return new PacketInput(require(length, field).readSlice(length));
    }

    private byte[] copy(int length, String field) {
        ByteBuf from = require(length, field);
        byte[] copy = new byte[length];
        from.readBytes(copy);
        return copy;
    }

    private ByteBuf require(int length, String field) {
        if (bytes.readableBytes() < length) {
            throw PacketRejection.malformed(
                    field + ": " + bytes.readableBytes() + " bytes left (expected: " + length + ")");
        }
        return bytes;
    }
}
