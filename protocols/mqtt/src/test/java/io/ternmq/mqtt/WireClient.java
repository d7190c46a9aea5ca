package io.ternmq.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT client of any protocol level that sends arbitrary bytes, and asserts that each packet of the server is
 * well-formed and allowed at that point. It shares no code with the server.
 */
final class WireClient implements AutoCloseable {
    static final int CLOSED = 0;
    static final int CONNACK = 2;
    static final int PUBLISH = 3;
    static final int PUBACK = 4;
    static final int PUBREC = 5;
    static final int PUBREL = 6;
    static final int PUBCOMP = 7;
    static final int SUBACK = 9;
    static final int UNSUBACK = 11;
    static final int PINGRESP = 13;
    static final int DISCONNECT = 14;

    static final int CLEAN = 0x02;
    static final int WILL = 0x04;
    static final int RETAIN = 0x01;
    static final int QOS_1 = 0x02;
    static final int QOS_2 = 0x04;
    static final int DUP = 0x08;

    static final int REASON_STRING = 0x1F;
    static final int TOPIC_ALIAS = 0x23;
    static final int USER_PROPERTY = 0x26;

    static final Props NONE = props();

    private static final int TIMEOUT_MS = 60_000;
    private static final Set<Integer> OF_CONNACK = Set.of(0x11, 0x12, 0x13, 0x1F, 0x21, 0x22, 0x27);
    private static final Set<Integer> OF_PUBLISH = Set.of(0x01, 0x02, 0x03, 0x08, 0x09, 0x0B, 0x23, 0x26);
    private static final Set<Integer> OF_OTHERS = Set.of(REASON_STRING);
    private static final Map<Integer, Set<Integer>> CODES = Map.of(
            CONNACK, Set.of(0, 0x81, 0x82, 0x83, 0x84, 0x85, 0x86, 0x87, 0x88, 0x8C, 0x90, 0x95, 0x97),
            PUBACK, Set.of(0, 0x80, 0x83, 0x87, 0x90, 0x97),
            PUBREC, Set.of(0, 0x80, 0x83, 0x87, 0x90, 0x97),
            PUBREL, Set.of(0, 0x92),
            PUBCOMP, Set.of(0, 0x92),
            SUBACK, Set.of(0, 1, 2, 0x80, 0x83, 0x87, 0x8F, 0x97),
            UNSUBACK, Set.of(0, 0x11),
            DISCONNECT, Set.of(0x80, 0x81, 0x82, 0x83, 0x87, 0x8D, 0x8E, 0x90, 0x93, 0x94, 0x95, 0x97, 0x98));

    final int level;
    private final Socket socket;
    private final InputStream in;
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
    private int lastType = -1;
    private boolean isRejected;
    private int lastPacketId;

    /** Properties, which only MQTT 5 sends. */
    record Props(List<Object> fields) {}

    /**
     * A packet from the server.
     *
     * @param codes the reason codes; an omitted one is 0
     * @param properties identifiers with numbers or texts; a user property is {@code name=value}
     */
    record Packet(
            int type,
            int flags,
            int packetId,
            List<Integer> codes,
            List<Map.Entry<Integer, Object>> properties,
            String topic,
            String payload,
            int bytes) {
        int code() {
            return codes.get(0);
        }

        List<Object> all(int id) {
            return properties.stream()
                    .filter(each -> each.getKey() == id)
                    .map(Map.Entry::getValue)
                    .toList();
        }

        @Nullable
        Object property(int id) {
            return all(id).stream().findFirst().orElse(null);
        }

        String reason() {
            return String.valueOf(property(REASON_STRING));
        }
    }

    WireClient(int port, int level) throws IOException {
        this.level = level;
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    static Props props(Object... fields) {
        return new Props(List.of(fields));
    }

    /** Encodes an Integer as one byte, a Short as two, a Long as four, a String with its length, and an array as it is. */
    static byte[] encode(int level, Object... fields) {
        var out = new ByteArrayOutputStream();
        for (Object field : fields) {
            switch (field) {
                case Integer number -> out.write(number);
                case Short number ->
                    out.writeBytes(ByteBuffer.allocate(2).putShort(number).array());
                case Long number ->
                    out.writeBytes(
                            ByteBuffer.allocate(4).putInt(number.intValue()).array());
                case String text -> {
                    byte[] bytes = text.getBytes(UTF_8);
                    out.writeBytes(encode(level, (short) bytes.length, bytes));
                }
                case Props props ->
                    out.writeBytes(level == 5 ? withLength(encode(level, props.fields.toArray())) : new byte[0]);
                default -> out.writeBytes((byte[]) field);
            }
        }
        return out.toByteArray();
    }

    static byte[] withLength(byte[] content) {
        var out = new ByteArrayOutputStream();
        int rest = content.length;
        for (; rest > 0x7F; rest >>>= 7) {
            out.write(rest | 0x80);
        }
        out.write(rest);
        out.writeBytes(content);
        return out.toByteArray();
    }

    // Sending. Packets are pipelined: they leave together with the next read or flush.

    WireClient send(int first, Object... fields) {
        return raw(first, withLength(encode(level, fields)));
    }

    WireClient raw(Object... fields) {
        unsent.writeBytes(encode(level, fields));
        return this;
    }

    WireClient flush() throws IOException {
        try {
            unsent.writeTo(socket.getOutputStream());
        } catch (SocketException closed) {
            // The next read finds what the server sent before it closed.
        }
        unsent.reset();
        return this;
    }

    /** @param payload the client id, and the fields that the flags announce */
    WireClient connect(int flags, int keepAliveS, Props properties, Object... payload) {
        String name = level == 3 ? "MQIsdp" : "MQTT";
        return send(0x10, name, level, flags, (short) keepAliveS, properties, encode(level, payload));
    }

    /** Reads a successful CONNACK. */
    WireClient accepted() throws IOException {
        assertThat(expect(CONNACK).code()).isZero();
        return this;
    }

    /** @param flags {@link #QOS_1}, {@link #RETAIN} and so on */
    WireClient publish(int flags, String topic, int packetId, Props properties, String payload) {
        Object id = (flags & (QOS_1 | QOS_2)) == 0 ? new byte[0] : (Object) (short) packetId;
        return send(0x30 | flags, topic, id, properties, payload.getBytes(UTF_8));
    }

    /** Publishes, and completes the exchange that the QoS requires. */
    WireClient store(int flags, String topic, Props properties, String payload) throws IOException {
        int packetId = ++lastPacketId;
        publish(flags, topic, packetId, properties, payload).flush();
        if ((flags & QOS_1) != 0) {
            expectSuccess(PUBACK, packetId);
        } else if ((flags & QOS_2) != 0) {
            expectSuccess(PUBREC, packetId).reply(PUBREL, packetId).expectSuccess(PUBCOMP, packetId);
        }
        return this;
    }

    WireClient store(int flags, String topic, String payload) throws IOException {
        return store(flags, topic, NONE, payload);
    }

    WireClient reply(int type, int packetId) {
        return send(type << 4 | (type == PUBREL ? 2 : 0), (short) packetId);
    }

    /** Subscribes, and returns the SUBACK. Each filter is followed by its options. */
    Packet subscribe(Props properties, Object... filtersAndOptions) throws IOException {
        int packetId = ++lastPacketId;
        Packet result = send(0x82, (short) packetId, properties, encode(level, filtersAndOptions))
                .expect(SUBACK);
        assertThat(result.packetId).isEqualTo(packetId);
        return result;
    }

    WireClient subscribed(String filter, int options) throws IOException {
        assertThat(subscribe(NONE, filter, options).code()).isEqualTo(options & 3);
        return this;
    }

    Packet unsubscribe(Object... filters) throws IOException {
        int packetId = ++lastPacketId;
        Packet result =
                send(0xA2, (short) packetId, NONE, encode(level, filters)).expect(UNSUBACK);
        assertThat(result.packetId).isEqualTo(packetId);
        return result;
    }

    /** Asserts that the server has handled everything before, is still connected, and had nothing else to send. */
    WireClient ping() throws IOException {
        var _ = send(0xC0).expect(PINGRESP);
        return this;
    }

    /** Sends a DISCONNECT and waits until the server has closed the connection. */
    void disconnect(Object... fields) throws IOException {
        var _ = send(0xE0, fields).expect(CLOSED);
        close();
    }

    /** Ends the connection without a DISCONNECT, and waits until the server has noticed. */
    void drop() throws IOException {
        var _ = send(0x00).read();
        while (read().type != CLOSED) {
            assertThat(lastType).isEqualTo(DISCONNECT);
        }
        close();
    }

    // Receiving

    Packet expect(int type) throws IOException {
        Packet packet = read();
        assertThat(packet.type).as("%s", packet).isEqualTo(type);
        return packet;
    }

    WireClient expectSuccess(int type, int packetId) throws IOException {
        Packet packet = expect(type);
        assertThat(packet.packetId).isEqualTo(packetId);
        assertThat(packet.code()).as("%s", packet).isZero();
        return this;
    }

    /** Reads a PUBLISH, and completes the exchange that its QoS requires. No other packet may come in between. */
    Packet take() throws IOException {
        Packet message = expect(PUBLISH);
        if ((message.flags & QOS_1) != 0) {
            reply(PUBACK, message.packetId).flush();
        } else if ((message.flags & QOS_2) != 0) {
            reply(PUBREC, message.packetId).expectSuccess(PUBREL, message.packetId);
            reply(PUBCOMP, message.packetId).flush();
        }
        return message;
    }

    /** Asserts that the connection ends: with MQTT 5, after a DISCONNECT with the code. Returns its reason string. */
    String expectEnd(int code) throws IOException {
        String reason = "";
        if (level == 5) {
            Packet last = expect(DISCONNECT);
            assertThat(last.code()).as("%s", last).isEqualTo(code);
            reason = last.reason();
        }
        var _ = expect(CLOSED);
        return reason;
    }

    /** Discards all bytes until the server closes the connection. */
    void drain() throws IOException {
        flush();
        while (nextByte() >= 0) {
            lastType = CLOSED;
        }
    }

    Packet read() throws IOException {
        flush();
        int first = nextByte();
        if (first < 0) {
            return new Packet(CLOSED, 0, 0, List.of(), List.of(), "", "", 0);
        }
        ByteBuffer digits = ByteBuffer.allocate(4);
        do {
            digits.put((byte) nextByte());
        } while (digits.get(digits.position() - 1) < 0);
        int length = variable(digits.flip());
        ByteBuffer body = ByteBuffer.wrap(in.readNBytes(length));
        Packet packet = parse(first >> 4, first & 0x0F, body, 1 + digits.limit() + length);
        assertThat(body.position()).as("the length of %s", packet).isEqualTo(length);
        assertThat(packet.type == CONNACK)
                .as("CONNACK first and once: %s", packet)
                .isEqualTo(lastType < 0);
        assertThat(isRejected || lastType == DISCONNECT)
                .as("after the last packet: %s", packet)
                .isFalse();
        lastType = packet.type;
        isRejected = packet.type == CONNACK && packet.code() != 0;
        return packet;
    }

    private int nextByte() throws IOException {
        try {
            return in.read();
        } catch (SocketException reset) {
            return -1;
        }
    }

    /** Of a CONNACK, the flags are the acknowledge flags. */
    private Packet parse(int type, int flags, ByteBuffer body, int bytes) throws IOException {
        if (type == PUBLISH) {
            String topic = text(body);
            assertThat(topic).doesNotContain("+", "#");
            assertThat(flags & (QOS_1 | QOS_2)).isNotEqualTo(QOS_1 | QOS_2);
            assertThat(flags & (DUP | QOS_1 | QOS_2)).isNotEqualTo(DUP);
            int packetId = (flags & (QOS_1 | QOS_2)) == 0 ? 0 : packetId(body);
            var properties = properties(body, OF_PUBLISH);
            return new Packet(
                    type,
                    flags,
                    packetId,
                    List.of(),
                    properties,
                    topic,
                    UTF_8.decode(body).toString(),
                    bytes);
        }
        assertThat(flags).as("reserved flags").isEqualTo(type == PUBREL ? 2 : 0);
        assertThat(type == PINGRESP || (CODES.containsKey(type) && (level == 5 || type != DISCONNECT)))
                .as("a packet of type %d", type)
                .isTrue();
        int connAckFlags = type == CONNACK ? body.get() : 0;
        int packetId = type == CONNACK || type >= PINGRESP ? 0 : packetId(body);
        List<Integer> codes = new ArrayList<>();
        boolean hasList = type == SUBACK || type == UNSUBACK;
        if (!hasList) {
            codes.add(body.hasRemaining() && (level == 5 || type == CONNACK) ? body.get() & 0xFF : 0);
        }
        List<Map.Entry<Integer, Object>> properties =
                hasList || body.hasRemaining() ? properties(body, type == CONNACK ? OF_CONNACK : OF_OTHERS) : List.of();
        while (hasList && body.hasRemaining() && (level == 5 || type == SUBACK)) {
            codes.add(body.get() & 0xFF);
        }
        Set<Integer> ofV3 = type == CONNACK ? Set.of(0, 1, 2, 3, 4, 5) : Set.of(0, 1, 2, 0x80);
        assertThat(codes).isSubsetOf(level == 5 ? CODES.getOrDefault(type, Set.of(0)) : ofV3);
        assertThat(connAckFlags).isBetween(0, codes.equals(List.of(0)) ? 1 : 0);
        return new Packet(type, flags | connAckFlags, packetId, codes, properties, "", "", bytes);
    }

    private List<Map.Entry<Integer, Object>> properties(ByteBuffer body, Set<Integer> allowed) throws IOException {
        List<Map.Entry<Integer, Object>> all = new ArrayList<>();
        int end = level == 5 ? variable(body) + body.position() : body.position();
        while (body.position() < end) {
            int id = body.get();
            assertThat(id).isIn(allowed);
            assertThat(id == USER_PROPERTY || id == 0x0B || all.stream().noneMatch(each -> each.getKey() == id))
                    .as("the property %d only once", id)
                    .isTrue();
            Object value = switch (id) {
                case 0x01 -> (int) body.get();
                case 0x13, 0x21, 0x22, TOPIC_ALIAS -> body.getShort() & 0xFFFF;
                case 0x02, 0x11, 0x27 -> body.getInt();
                case 0x0B -> variable(body);
                case 0x09 -> UTF_8.decode(binary(body)).toString();
                case USER_PROPERTY -> text(body) + "=" + text(body);
                default -> text(body);
            };
            all.add(Map.entry(id, value));
        }
        assertThat(body.position()).isEqualTo(end);
        return all;
    }

    private static int packetId(ByteBuffer body) {
        int packetId = body.getShort() & 0xFFFF;
        assertThat(packetId).as("packet id").isPositive();
        return packetId;
    }

    private static int variable(ByteBuffer body) {
        int value = 0;
        for (int shift = 0, digit = -1; digit < 0; shift += 7) {
            digit = body.get();
            assertThat(digit != 0 || shift == 0).as("the shortest encoding").isTrue();
            value |= (digit & 0x7F) << shift;
        }
        return value;
    }

    private static ByteBuffer binary(ByteBuffer body) {
        byte[] bytes = new byte[body.getShort() & 0xFFFF];
        body.get(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private static String text(ByteBuffer body) throws IOException {
        String text = UTF_8.newDecoder().decode(binary(body)).toString();
        assertThat(text).doesNotContain("\0");
        return text;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
