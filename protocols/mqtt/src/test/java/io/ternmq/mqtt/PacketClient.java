package io.ternmq.mqtt;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Sends MQTT 5 packets one by one, in an order and at moments that a finished client leaves to nobody. */
final class PacketClient implements AutoCloseable {
    static final int CONNACK = 2;
    static final int PUBLISH = 3;
    static final int PUBACK = 4;
    static final int PUBREC = 5;
    static final int PUBREL = 6;
    static final int PUBCOMP = 7;
    static final int SUBACK = 9;
    static final int PINGRESP = 13;

    private static final int DUP = 0x08;
    private static final int TIMEOUT_MS = 60_000;

    private final Socket socket;
    private final DataOutputStream out;
    private final DataInputStream in;
    private byte[] last = {};

    /**
     * A packet that came.
     *
     * @param type {@link #CONNACK} and so on
     * @param packetId 0 where it has none
     * @param isRepeated whether the client may have it already
     */
    record Packet(int type, int packetId, boolean isRepeated) {
        static Packet of(int type, int packetId) {
            return new Packet(type, packetId, false);
        }
    }

    PacketClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MS);
        out = new DataOutputStream(socket.getOutputStream());
        in = new DataInputStream(socket.getInputStream());
    }

    /** @param keepAliveS for how many seconds it may be silent; 0 for ever */
    PacketClient connect(String clientId, boolean isNew, int keepAliveS, int expiryS) throws IOException {
        var content = new ByteArrayOutputStream();
        var fields = new DataOutputStream(content);
        fields.writeUTF("MQTT");
        fields.writeByte(5);
        fields.writeByte(isNew ? 2 : 0);
        fields.writeShort(keepAliveS);
        fields.writeByte(5);
        fields.writeByte(0x11);
        fields.writeInt(expiryS);
        fields.writeUTF(clientId);
        return send(0x10, content.toByteArray());
    }

    /** Publishes with QoS 2. */
    PacketClient publish(String topic, int packetId, boolean isRepeated) throws IOException {
        var content = new ByteArrayOutputStream();
        var fields = new DataOutputStream(content);
        fields.writeUTF(topic);
        fields.writeShort(packetId);
        fields.writeByte(0);
        fields.writeByte('x');
        return send(0x34 | (isRepeated ? DUP : 0), content.toByteArray());
    }

    PacketClient subscribe(String filter) throws IOException {
        var content = new ByteArrayOutputStream();
        var fields = new DataOutputStream(content);
        fields.writeShort(1);
        fields.writeByte(0);
        fields.writeUTF(filter);
        fields.writeByte(2);
        return send(0x82, content.toByteArray());
    }

    PacketClient reply(int type, int packetId) throws IOException {
        return send(type << 4 | (type == PUBREL ? 2 : 0), new byte[] {(byte) (packetId >> 8), (byte) packetId});
    }

    /** The answer shows that the server has taken in all that was sent before. */
    PacketClient ping() throws IOException {
        return send(0xC0, new byte[0]);
    }

    private PacketClient send(int header, byte[] content) throws IOException {
        out.writeByte(header);
        out.writeByte(content.length); // one byte, since all of them are short
        out.write(content);
        return this;
    }

    /** @return the next packet; waits for it */
    Packet next() throws IOException {
        int header = in.readUnsignedByte();
        int type = header >> 4;
        byte[] content = new byte[in.readUnsignedByte()];
        in.readFully(content);
        last = content;
        ByteBuffer fields = ByteBuffer.wrap(content);
        if (type == PUBLISH) {
            fields.position(Short.BYTES + fields.getShort(0));
        }
        boolean hasPacketId = type != CONNACK && type != PINGRESP;
        return new Packet(type, hasPacketId ? fields.getShort() : 0, type == PUBLISH && (header & DUP) != 0);
    }

    String lastPacket() {
        return new String(last, StandardCharsets.ISO_8859_1);
    }

    /** Returns the payload of the last packet, a PUBLISH with a packet id and without properties. */
    String lastPayload() {
        int start = 2 * Short.BYTES + ByteBuffer.wrap(last).getShort() + 1;
        return new String(last, start, last.length - start, StandardCharsets.UTF_8);
    }

    /** Reads a CONNACK and returns its reason code. */
    int connackReason() throws IOException {
        in.skipNBytes(1);
        return in.readNBytes(in.readUnsignedByte())[1] & 0xFF;
    }

    /** Waits until the server has closed the connection. */
    void untilClosed() throws IOException {
        while (in.read() >= 0) {
            // a reason may come first
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
