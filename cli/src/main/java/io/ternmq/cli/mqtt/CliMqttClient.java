package io.ternmq.cli.mqtt;

import io.ternmq.Credentials;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.cli.mqtt.MqttBytes.Packet;
import io.ternmq.pem.CertificateFailure;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * One MQTT 5 connection with a clean session, for publishing or for subscribing. It does not reconnect. Failures are
 * thrown as a {@link TernMQException}. Not thread-safe.
 */
public final class CliMqttClient implements AutoCloseable {
    private static final int CONNECT = 1;
    private static final int CONNACK = 2;
    private static final int PUBLISH = 3;
    private static final int PUBACK = 4;
    private static final int PUBREC = 5;
    private static final int PUBREL = 6;
    private static final int PUBCOMP = 7;
    private static final int SUBSCRIBE = 8;
    private static final int SUBACK = 9;
    private static final int PINGREQ = 12;
    private static final int PINGRESP = 13;
    private static final int DISCONNECT = 14;
    private static final int FAILURE = 0x80;
    private static final int SERVER_KEEP_ALIVE = 0x13;
    private static final int REASON_STRING = 0x1F;
    private static final int RECEIVE_MAXIMUM = 0x21;
    private static final int NO_RETAINED = 0x20;
    private static final int PACKET_IDS = 0xFFFF;
    private static final int KEEP_ALIVE_S = 60;
    private static final int IN_FLIGHT_MAX = 100;
    private static final int UNREAD_MAX = 4;
    private static final Packet END = new Packet(0, ByteBuffer.allocate(0));

    private final URI address;
    private final Duration timeout;
    private final MqttTransport transport;
    private final BlockingQueue<Packet> unread = new ArrayBlockingQueue<>(UNREAD_MAX);

    /** One thread reads. The other sends pings while the caller is blocked on standard input or output. */
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2, work -> {
        Thread thread = new Thread(work, "tern-mqtt-client");
        thread.setDaemon(true);
        return thread;
    });

    private int inFlightMax;
    private int inFlight;
    private int lastPacketId;
    private boolean hasUnconfirmed;

    /** A received message. Its packet id is 0 for QoS 0. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Incoming(
            String topic, int qos, boolean isRetained, Map<String, String> properties, byte[] body, int packetId) {}

    /**
     * @param address {@code mqtt://HOST:PORT}, or a WebSocket's URL
     * @param clientId empty to let the server assign one
     */
    public CliMqttClient(
            URI address, @Nullable SSLContext tls, @Nullable Credentials login, String clientId, Duration timeout) {
        this.address = address;
        this.timeout = timeout;
        try {
            this.transport = MqttTransport.open(address, tls, timeout);
        } catch (IOException e) {
            throw new UnavailableException(
                    "cannot connect to " + address + ": "
                            + CertificateFailure.of(e).map(String::valueOf).orElse(e.getMessage()),
                    e);
        }
        threads.execute(this::read);
        try {
            logIn(login, clientId);
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    private void logIn(@Nullable Credentials login, String clientId) {
        MqttBytes connect = new MqttBytes()
                .text("MQTT")
                .code(5)
                .code(login == null ? 0x02 : 0xC2)
                .number(KEEP_ALIVE_S)
                .code(0)
                .text(clientId);
        if (login != null) {
            connect.text(login.accessKey()).text(login.secretKey());
        }
        send(connect.packet(CONNECT << 4));
        Packet response = response();
        if (response.type() != CONNACK) {
            throw new InvalidRequestException("unexpected response from " + address + " (expected: MQTT's CONNACK)");
        }
        int unusedFlags = response.code();
        Map<Integer, String> limits = check("connection", response.code(), response.properties());
        inFlightMax = Math.min(IN_FLIGHT_MAX, Integer.parseInt(limits.getOrDefault(RECEIVE_MAXIMUM, "" + PACKET_IDS)));
        long pingMs = 500L * Integer.parseInt(limits.getOrDefault(SERVER_KEEP_ALIVE, "" + KEEP_ALIVE_S));
        if (pingMs > 0) {
            var _ = threads.scheduleWithFixedDelay(
                    () -> send(new MqttBytes().packet(PINGREQ << 4)), pingMs, pingMs, TimeUnit.MILLISECONDS);
        }
    }

    private void read() {
        var in = new DataInputStream(transport.in());
        try {
            try {
                while (true) {
                    Packet packet = Packet.read(in);
                    if (packet.type() != PINGRESP) {
                        unread.put(packet);
                    }
                }
            } catch (IOException ended) {
                unread.put(END);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns false if the connection is lost; the reader thread then reports the cause. */
    private synchronized boolean send(byte[] packet) {
        try {
            transport.out().write(packet);
            return true;
        } catch (IOException lost) {
            return false;
        }
    }

    private @Nullable Packet poll(Duration wait) {
        Packet packet;
        try {
            packet = unread.poll(wait.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw lost("interrupted");
        }
        if (packet != null && packet.type() == DISCONNECT) {
            throw lost(address + " closed the connection: " + reason(packet.code(), packet.properties()));
        }
        if (packet != null && packet.type() == END.type()) {
            throw lost("the connection to " + address + " was lost");
        }
        return packet;
    }

    private Packet response() {
        Packet packet = poll(timeout);
        if (packet == null) {
            throw lost("no response from " + address + " within " + timeout.toMillis() + " ms");
        }
        return packet;
    }

    private TernMQException lost(String detail) {
        return inFlight > 0
                ? new OutcomeUnknownException(detail + "; unacknowledged messages: " + inFlight)
                : new UnavailableException(detail);
    }

    private static Map<Integer, String> check(String subject, int code, MqttBytes.Properties properties) {
        if (code >= FAILURE) {
            throw new InvalidRequestException(subject + " rejected: " + reason(code, properties));
        }
        return properties.byId();
    }

    private static String reason(int code, MqttBytes.Properties properties) {
        return String.format(
                        Locale.ROOT,
                        "%s [reason code 0x%02X]",
                        properties.byId().getOrDefault(REASON_STRING, ""),
                        code)
                .strip();
    }

    /** Sends a message. Blocks only while too many earlier messages are unacknowledged. */
    public void publish(String topic, int qos, boolean retains, Map<String, String> properties, byte[] body) {
        while (inFlight >= inFlightMax) {
            settle(response());
        }
        MqttBytes packet = new MqttBytes().text(topic);
        if (qos > 0) {
            packet.number(nextPacketId());
            inFlight++;
        }
        hasUnconfirmed |= qos == 0;
        MqttBytes user = new MqttBytes();
        properties.forEach(
                (name, value) -> user.code(MqttBytes.USER_PROPERTY).text(name).text(value));
        if (!send(packet.sized(user).bytes(body).packet((PUBLISH << 4) | (qos << 1) | (retains ? 1 : 0)))) {
            while (true) {
                settle(response()); // throws with the reason for the disconnect
            }
        }
    }

    private int nextPacketId() {
        lastPacketId = lastPacketId % PACKET_IDS + 1;
        return lastPacketId;
    }

    private void settle(Packet response) {
        int packetId = response.number();
        check("message", response.code(), response.properties());
        if (response.type() == PUBREC) {
            send(new MqttBytes().number(packetId).packet((PUBREL << 4) | 2));
        } else {
            inFlight--;
        }
    }

    /** Waits until the messages of QoS 1 and 2 are stored. */
    public void flush() {
        while (inFlight > 0) {
            settle(response());
        }
    }

    /** Like {@link #flush}, and also waits until the server has read the messages of QoS 0. */
    public void finish() {
        flush();
        if (hasUnconfirmed) { // a no-op UNSUBSCRIBE: its response shows that the server has read all earlier packets
            send(new MqttBytes().number(nextPacketId()).code(0).text("#").packet(0xA2));
            var _ = response();
        }
    }

    public void subscribe(String filter, int qos, boolean wantsRetained) {
        send(new MqttBytes()
                .number(nextPacketId())
                .code(0)
                .text(filter)
                .code(qos | (wantsRetained ? 0 : NO_RETAINED))
                .packet((SUBSCRIBE << 4) | 2));
    }

    /**
     * Waits for the next message. Also throws if the subscription is rejected. That is detected here because messages
     * may arrive before the SUBACK.
     *
     * @return null on timeout, or after a packet that is not a message
     */
    public @Nullable Incoming next(Duration wait, Runnable onSubscribed) {
        Packet packet = poll(wait);
        if (packet == null) {
            return null;
        }
        switch (packet.type()) {
            case PUBREL -> send(new MqttBytes().number(packet.number()).packet(PUBCOMP << 4));
            case SUBACK -> {
                int unusedId = packet.number();
                MqttBytes.Properties properties = packet.properties();
                check("subscription", packet.code(), properties);
                onSubscribed.run();
            }
            case PUBLISH -> {
                int qos = (packet.first() >> 1) & 3;
                String topic = packet.text();
                int packetId = qos == 0 ? 0 : packet.number();
                Map<String, String> properties = packet.properties().user();
                byte[] body = packet.bytes(packet.body().remaining());
                return new Incoming(topic, qos, (packet.first() & 1) != 0, properties, body, packetId);
            }
            default -> {}
        }
        return null;
    }

    public void acknowledge(Incoming message) {
        if (message.qos > 0) {
            send(new MqttBytes().number(message.packetId).packet((message.qos == 1 ? PUBACK : PUBREC) << 4));
        }
    }

    @Override
    public void close() {
        send(new MqttBytes().packet(DISCONNECT << 4));
        threads.shutdownNow();
        try {
            transport.closer().close();
        } catch (IOException ignored) {
            // Nothing is left to send.
        }
    }
}
