package io.ternmq.server.authorization;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Credentials;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;

/** A blocking MQTT 3.1.1 client that neither reconnects nor acknowledges, so that a test sees what one connection gets. */
final class MqttClient implements AutoCloseable {
    private static final int CONNACK = 2;
    private static final int PUBLISH = 3;
    private static final int PUBACK = 4;
    private static final int SUBACK = 9;
    private static final int PINGRESP = 13;

    private final Socket socket;
    private final DataInputStream in;
    private final StringBuilder received = new StringBuilder();
    private int keepAliveS;

    MqttClient(SecuredServer server) throws IOException {
        socket = new Socket(
                InetAddress.getLoopbackAddress(),
                server.fixture.server().mqttPorts().get(0));
        socket.setSoTimeout((int) SecuredServer.TIMEOUT.toMillis());
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /** Call before {@link #connect}. */
    MqttClient keepAlive(int seconds) {
        keepAliveS = seconds;
        return this;
    }

    /** @param will topic and payload, or nothing */
    MqttClient connect(Credentials user, String clientId, boolean isPersistent, String... will) throws IOException {
        int flags = 0xC0 | (isPersistent ? 0 : 0x02) | (will.length == 0 ? 0 : 0x0C);
        send(0x10, "MQTT", 4, flags, 0, keepAliveS, clientId, will, user.accessKey(), user.secretKey());
        readUntil(CONNACK);
        return this;
    }

    MqttClient subscribe(String filter) throws IOException {
        send(0x82, 0, 1, filter, 1);
        readUntil(SUBACK);
        return this;
    }

    void publish(String topic, String payload, boolean isRetained) throws IOException {
        send(isRetained ? 0x33 : 0x32, topic, 0, 1, payload.getBytes(UTF_8));
        assertThat(readUntil(PUBACK)).isTrue();
    }

    /** Returns false if the server closes the connection instead of acknowledging. */
    boolean tryPublish(String topic, String payload) throws IOException {
        try {
            send(0x32, topic, 0, 1, payload.getBytes(UTF_8));
        } catch (SocketException closed) {
            return false;
        }
        return readUntil(PUBACK);
    }

    void startPublish(String topic, String payload) throws IOException {
        send(0x32, topic, 0, 1, payload.getBytes(UTF_8));
    }

    /** Returns false if the server closes the connection first. */
    boolean awaitPubAck() throws IOException {
        return readUntil(PUBACK);
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void disconnect() throws IOException {
        send(0xE0);
        assertThat(readUntil(PINGRESP)).as("the server closes the connection").isFalse();
    }

    /** Reads until a message with the text has arrived, and returns all that have. */
    String await(String text) throws IOException {
        while (received.indexOf(text) < 0) {
            assertThat(readUntil(PUBLISH))
                    .as("connected, having received '%s'", received)
                    .isTrue();
        }
        return received.toString();
    }

    /** Returns the messages that the server has written so far. */
    String drain() throws IOException {
        try {
            send(0xC0);
        } catch (SocketException closed) {
            return received.toString();
        }
        readUntil(PINGRESP);
        return received.toString();
    }

    /** Returns false if the server closes the connection first. */
    private boolean readUntil(int wantedType) throws IOException {
        try {
            int type;
            do {
                type = in.readUnsignedByte() >> 4;
                int length = 0;
                for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
                    digit = in.readUnsignedByte();
                    length |= (digit & 0x7F) << shift;
                }
                byte[] body = in.readNBytes(length);
                if (type == PUBLISH) {
                    received.append(new String(body, ISO_8859_1));
                }
            } while (type != wantedType);
            return true;
        } catch (EOFException | SocketException closed) {
            return false;
        }
    }

    private void send(int header, Object... fields) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        encode(fields, body);
        ByteArrayOutputStream packet = new ByteArrayOutputStream();
        packet.write(header);
        int length = body.size();
        for (; length >= 0x80; length >>= 7) {
            packet.write(0x80 | (length & 0x7F));
        }
        packet.write(length);
        body.writeTo(packet);
        packet.writeTo(socket.getOutputStream());
    }

    private static void encode(Object[] fields, ByteArrayOutputStream out) {
        for (Object field : fields) {
            switch (field) {
                case String text -> encode(new Object[] {text.length() >> 8, text.length(), text.getBytes(UTF_8)}, out);
                case String[] texts -> encode(texts, out);
                case byte[] bytes -> out.writeBytes(bytes);
                default -> out.write((Integer) field);
            }
        }
    }

    /** Drops the connection without a DISCONNECT. */
    @Override
    public void close() throws IOException {
        socket.close();
    }
}
