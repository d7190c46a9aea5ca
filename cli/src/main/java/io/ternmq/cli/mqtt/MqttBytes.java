package io.ternmq.cli.mqtt;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

final class MqttBytes {
    static final int USER_PROPERTY = 0x26;

    private static final int TEXT_BYTES_MAX = 0xFFFF;
    private static final int PACKET_BYTES_MAX = 32 * 1024 * 1024;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** A received packet: its first byte, and what follows its length. */
    record Packet(int first, ByteBuffer body) {
        static Packet read(DataInputStream in) throws IOException {
            int first = in.readUnsignedByte();
            int length = 0;
            for (int shift = 0, digit = 0x80; digit >= 0x80 && shift < 28; shift += 7) {
                digit = in.readUnsignedByte();
                length |= (digit & 0x7F) << shift;
            }
            if (length > PACKET_BYTES_MAX) {
                throw new IOException("packet: " + length + " bytes (expected: at most " + PACKET_BYTES_MAX + ")");
            }
            byte[] body = new byte[length];
            in.readFully(body);
            return new Packet(first, ByteBuffer.wrap(body));
        }

        int type() {
            return first >> 4;
        }

        /** Reads one byte, such as a reason code; 0 if the packet omits it. */
        int code() {
            return body.hasRemaining() ? body.get() & 0xFF : 0;
        }

        int number() {
            return body.getShort() & 0xFFFF;
        }

        String text() {
            return new String(bytes(number()), StandardCharsets.UTF_8);
        }

        byte[] bytes(int count) {
            byte[] bytes = new byte[count];
            body.get(bytes);
            return bytes;
        }

        private int variable() {
            int value = 0;
            for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
                digit = code();
                value |= (digit & 0x7F) << shift;
            }
            return value;
        }

        Properties properties() {
            var properties = new Properties(new HashMap<>(), new LinkedHashMap<>());
            int length = variable();
            for (int end = body.position() + length; body.position() < end; ) {
                int id = body.get();
                switch (id) {
                    case 0x01, 0x17, 0x19, 0x24, 0x25, 0x28, 0x29, 0x2A -> properties.byId.put(id, "" + code());
                    case 0x13, 0x21, 0x22, 0x23 -> properties.byId.put(id, "" + number());
                    case 0x02, 0x11, 0x18, 0x27 -> properties.byId.put(id, "" + body.getInt());
                    case 0x0B -> properties.byId.put(id, "" + variable());
                    case USER_PROPERTY -> properties.user.put(text(), text());
                    default -> properties.byId.put(id, text());
                }
            }
            return properties;
        }
    }

    record Properties(Map<Integer, String> byId, Map<String, String> user) {}

    MqttBytes code(int value) {
        out.write(value);
        return this;
    }

    MqttBytes number(int value) {
        return code(value >> Byte.SIZE).code(value);
    }

    MqttBytes text(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > TEXT_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a text of " + bytes.length + " bytes (expected: at most " + TEXT_BYTES_MAX + " in MQTT)");
        }
        return number(bytes.length).bytes(bytes);
    }

    MqttBytes bytes(byte[] bytes) {
        out.writeBytes(bytes);
        return this;
    }

    /** Appends the given bytes, prefixed with their length. */
    MqttBytes sized(MqttBytes other) {
        int length = other.out.size();
        for (; length >= 0x80; length >>= 7) {
            code(0x80 | length);
        }
        return code(length).bytes(other.out.toByteArray());
    }

    byte[] packet(int first) {
        return new MqttBytes().code(first).sized(this).out.toByteArray();
    }
}
