package io.ternmq.server.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** An MQTT 5 connection that sends any packet, pipelined, and reads only when told to. */
public final class MqttSocket implements AutoCloseable {
    public static final int CLOSED = 0;
    static final int CONNACK = 2;
    public static final int PUBLISH = 3;
    public static final int PUBACK = 4;
    static final int SUBACK = 9;
    static final int PINGRESP = 13;
    static final int DISCONNECT = 14;
    static final int FIRST_FAILURE = 0x80;
    public static final byte[] NONE = {};

    /** The CONNECT property that makes a session persistent, for a day. */
    @SuppressWarnings("MutablePublicArray") // no test writes to it
    public static final byte[] PERSISTENT = {0x11, 0, 1, 0x51, (byte) 0x80};

    private static final int TIMEOUT_MS = 120_000;

    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private int lastPacketId;

    /** A received packet; its type is {@link #CLOSED} at the end of the connection. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Packet(int type, int flags, byte[] body) {
        /** The reason code; of a SUBACK, the last one. */
        int code() {
            int at = switch (type) {
                case CONNACK -> 1;
                case SUBACK -> body.length - 1;
                case DISCONNECT -> 0;
                default -> 2;
            };
            return type == CLOSED ? FIRST_FAILURE : at < body.length ? body[at] & 0xFF : 0;
        }

        /** The reason code with its reason string; null unless it is a failure. */
        public String rejection() {
            return type == CLOSED
                    ? "closed"
                    : code() < FIRST_FAILURE
                            ? null
                            : "0x" + Integer.toHexString(code()) + " " + new String(body, UTF_8);
        }

        String topic() {
            return new String(body, 2, ByteBuffer.wrap(body).getShort(), UTF_8);
        }

        /** Of a PUBLISH without properties. */
        public byte[] payload() {
            return Arrays.copyOfRange(
                    body, 2 + ByteBuffer.wrap(body).getShort() + ((flags & 6) == 0 ? 1 : 3), body.length);
        }
    }

    MqttSocket(int port) throws IOException {
        this(new Socket(), port);
    }

    /** @param socket not connected yet */
    public MqttSocket(Socket socket, int port) throws IOException {
        this.socket = socket;
        socket.setReceiveBufferSize(128 * 1024); // fixed, so that what is not read stays in the server

        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1024));
        out = new BufferedOutputStream(socket.getOutputStream(), 1024);
    }

    static MqttSocket connected(int port, String clientId, byte[] properties) throws IOException {
        MqttSocket client = new MqttSocket(port).connect(clientId, properties);
        assertThat(client.read().rejection()).isNull();
        return client;
    }

    /** Resumes the session if there is one. */
    public MqttSocket connect(String clientId, byte[] properties) throws IOException {
        return connect(0, properties, clientId);
    }

    /** @param payload the client id, and the fields that the flags announce */
    public MqttSocket connect(int flags, byte[] properties, Object... payload) throws IOException {
        return send(0x10, "MQTT", 5, flags, 0, 0, properties.length, properties, bytes(payload));
    }

    public MqttSocket publish(String topic, byte[] payload, int qos, boolean isRetained) throws IOException {
        return send(0x30 | qos << 1 | (isRetained ? 1 : 0), topic, qos == 0 ? NONE : nextPacketId(), 0, payload);
    }

    /** Publishes with QoS 1 and waits for the acknowledgement. */
    void store(String topic, byte[] payload) throws IOException {
        assertThat(publish(topic, payload, 1, false).read().rejection()).isNull();
    }

    public MqttSocket subscribe(int qos, List<String> filters) throws IOException {
        return send(
                0x82,
                nextPacketId(),
                0,
                bytes(filters.stream().flatMap(filter -> Stream.of(filter, qos)).toArray()));
    }

    MqttSocket subscribed(int qos, String filter) throws IOException {
        assertThat(subscribe(qos, List.of(filter)).read().rejection()).isNull();
        return this;
    }

    /** Reads the next packet, which must be a PUBLISH, and acknowledges it. */
    public Packet take() throws IOException {
        Packet message = read();
        assertThat(message.type).isEqualTo(PUBLISH);
        if ((message.flags & 6) != 0) {
            int at = 2 + ByteBuffer.wrap(message.body).getShort();
            send(0x40, Arrays.copyOfRange(message.body, at, at + 2)).flush();
        }
        return message;
    }

    private byte[] nextPacketId() {
        lastPacketId = lastPacketId % 65_535 + 1;
        return new byte[] {(byte) (lastPacketId >> 8), (byte) lastPacketId};
    }

    /** @param fields a string has its length before it, an integer is one byte, and an array is written as it is */
    public MqttSocket send(int first, Object... fields) throws IOException {
        byte[] body = bytes(fields);
        return sendHeader(first, body.length).write(body);
    }

    public MqttSocket sendHeader(int first, int length) throws IOException {
        out.write(first);
        int rest = length;
        for (; rest > 0x7F; rest >>>= 7) {
            out.write(rest | 0x80);
        }
        out.write(rest);
        return this;
    }

    public MqttSocket write(byte[] bytes) throws IOException {
        out.write(bytes);
        return this;
    }

    private static byte[] bytes(Object... fields) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var data = new DataOutputStream(bytes);
        for (Object field : fields) {
            if (field instanceof String text) {
                data.writeUTF(text);
            } else if (field instanceof byte[] raw) {
                data.write(raw);
            } else {
                data.writeByte((Integer) field);
            }
        }
        return bytes.toByteArray();
    }

    public MqttSocket flush() throws IOException {
        out.flush();
        return this;
    }

    public Packet read() throws IOException {
        try {
            out.flush();
            int first = in.readUnsignedByte();
            byte[] body = new byte[readLength()];
            in.readFully(body);
            return new Packet(first >> 4, first & 0x0F, body);
        } catch (EOFException | SocketException closed) {
            return new Packet(CLOSED, 0, NONE);
        }
    }

    /** Discards the next packet, and returns its length. */
    int skip() throws IOException {
        in.readUnsignedByte();
        int length = readLength();
        in.skipNBytes(length);
        return length;
    }

    private int readLength() throws IOException {
        int length = 0;
        for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
            digit = in.readUnsignedByte();
            length |= (digit & 0x7F) << shift;
        }
        return length;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
