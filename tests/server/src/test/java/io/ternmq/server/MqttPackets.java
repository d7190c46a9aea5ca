package io.ternmq.server;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;

/** A connection that sends any MQTT packet at any time, as no client library would. */
public final class MqttPackets implements AutoCloseable {
    public static final int CONNECT = 0x10;
    public static final int CONNACK = 0x20;
    public static final int PUBLISH = 0x30;
    static final int PUBACK = 0x40;
    static final int PUBREC = 0x50;
    public static final int SUBSCRIBE = 0x82;
    public static final int SUBACK = 0x90;

    private final Socket socket;
    private final DataInputStream answers;

    public MqttPackets(int port, int timeoutMs) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(timeoutMs);
        answers = new DataInputStream(socket.getInputStream());
    }

    /** @param fields texts with their length before them, numbers as one byte each */
    public static byte[] packet(int first, Object... fields) {
        var body = new ByteArrayOutputStream();
        var out = new DataOutputStream(body);
        try {
            for (Object field : fields) {
                if (field instanceof String text) {
                    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
                    out.writeShort(bytes.length);
                    out.write(bytes);
                } else {
                    out.writeByte((Integer) field);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var packet = new ByteArrayOutputStream();
        packet.write(first);
        int length = body.size();
        for (; length > 0x7F; length >>= 7) {
            packet.write(length | 0x80);
        }
        packet.write(length);
        packet.writeBytes(body.toByteArray());
        return packet.toByteArray();
    }

    /**
     * An answer.
     *
     * @param type 0 when the server has closed the connection instead
     * @param code the reason
     */
    public record Answer(int type, int code) {}

    public void send(byte[] packet) throws IOException {
        socket.getOutputStream().write(packet);
    }

    public Answer answer() throws IOException {
        try {
            int type = answers.readUnsignedByte();
            byte[] body = new byte[answers.readUnsignedByte()];
            answers.readFully(body);
            int at = switch (type) {
                case CONNACK -> 1;
                case SUBACK -> body.length - 1;
                default -> 2;
            };
            return new Answer(type, at < body.length ? body[at] & 0xFF : 0);
        } catch (EOFException | SocketException closed) {
            return new Answer(0, 0);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
