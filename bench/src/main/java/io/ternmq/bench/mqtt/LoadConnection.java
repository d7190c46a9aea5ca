package io.ternmq.bench.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;

/** One non-blocking MQTT 3.1.1 connection that counts what it receives. Not thread-safe. */
final class LoadConnection {
    private static final int CONNACK = 2;
    private static final int PUBLISH = 3;
    private static final int PUBACK = 4;
    private static final int SUBACK = 9;

    private final LoadConnections all;
    private final SocketChannel channel;
    private final SelectionKey key;
    private ByteBuffer out = ByteBuffer.allocate(128);
    private byte[] partialPacket = new byte[0];
    private int packetId;

    long publishedCount;
    long acknowledgedCount;
    boolean sessionPresent;

    LoadConnection(LoadConnections all, SocketChannel channel, SelectionKey key) {
        this.all = all;
        this.channel = channel;
        this.key = key;
    }

    LoadConnection connect(String clientId, boolean cleanSession) {
        byte[] id = clientId.getBytes(UTF_8);
        header(0x10, 12 + id.length);
        text("MQTT".getBytes(UTF_8));
        out.put((byte) 4).put((byte) (cleanSession ? 2 : 0)).putShort((short) 0);
        text(id);
        return this;
    }

    LoadConnection subscribe(String filter, int qos) {
        byte[] bytes = filter.getBytes(UTF_8);
        header(0x82, 5 + bytes.length);
        out.putShort(nextPacketId());
        text(bytes);
        out.put((byte) qos);
        return this;
    }

    void publish(byte[] topic, int qos, boolean retain, byte[] payload) {
        header(0x30 | qos << 1 | (retain ? 1 : 0), 2 + topic.length + (qos > 0 ? 2 : 0) + payload.length);
        text(topic);
        if (qos > 0) {
            out.putShort(nextPacketId());
        }
        out.put(payload);
        publishedCount++;
    }

    void flush() throws IOException {
        if (out.position() > 0) {
            channel.write(out.flip());
            out.compact();
            key.interestOps(SelectionKey.OP_READ | (out.position() > 0 ? SelectionKey.OP_WRITE : 0));
        }
    }

    void close() throws IOException {
        header(0xE0, 0);
        flush();
        channel.close();
    }

    /** Handles the packets that have arrived, using {@code in} as scratch space. */
    void read(ByteBuffer in) throws IOException {
        in.clear().put(partialPacket);
        if (channel.read(in) < 0) {
            throw new EOFException("the server closed a connection");
        }
        in.flip();
        while (readPacket(in)) {
            // Each call consumes one packet.
        }
        partialPacket = new byte[in.remaining()];
        in.get(partialPacket);
    }

    private boolean readPacket(ByteBuffer in) throws IOException {
        int at = in.position() + 1;
        int length = 0;
        for (int shift = 0, digit = 0x80; (digit & 0x80) != 0; shift += 7) {
            if (at >= in.limit()) {
                return false;
            }
            digit = in.get(at++);
            length |= (digit & 0x7F) << shift;
        }
        if (at + length > in.limit()) {
            return false;
        }
        int first = in.get(in.position()) & 0xFF;
        switch (first >> 4) {
            case CONNACK -> {
                require(in.get(at + 1) == 0, "CONNECT");
                sessionPresent = in.get(at) == 1;
                all.connectedCount++;
            }
            case SUBACK -> {
                require(in.get(at + 2) >= 0, "SUBSCRIBE");
                all.subscribedCount++;
            }
            case PUBACK -> {
                acknowledgedCount++;
                all.acknowledgedCount++;
            }
            case PUBLISH -> {
                all.receivedCount++;
                int payloadAt = at + 2 + in.getShort(at);
                if ((first & 6) != 0) {
                    header(0x40, 2);
                    out.putShort(in.getShort(payloadAt));
                    payloadAt += 2;
                }
                if (all.payloadHandler != null) {
                    byte[] payload = new byte[at + length - payloadAt];
                    in.get(payloadAt, payload);
                    all.payloadHandler.accept(payload);
                }
            }
            default -> throw new IOException("unexpected packet type " + (first >> 4));
        }
        in.position(at + length);
        return true;
    }

    private static void require(boolean accepted, String packet) throws IOException {
        if (!accepted) {
            throw new IOException("the server rejected a " + packet);
        }
    }

    private short nextPacketId() {
        packetId = packetId % 0xFFFF + 1;
        return (short) packetId;
    }

    private void header(int first, int length) {
        if (out.remaining() < length + 5) {
            out = ByteBuffer.allocate(2 * (out.position() + length + 5)).put(out.flip());
        }
        out.put((byte) first);
        int rest = length;
        for (; rest > 0x7F; rest >>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }

    private void text(byte[] bytes) {
        out.putShort((short) bytes.length).put(bytes);
    }
}
