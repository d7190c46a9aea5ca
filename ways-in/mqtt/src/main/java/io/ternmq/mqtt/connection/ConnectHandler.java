package io.ternmq.mqtt.connection;

import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.memory.Charge;
import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.request.Answer;
import io.ternmq.mqtt.session.Sessions;
import io.ternmq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Handles CONNECT: accepts the client or rejects it with a reason code. */
final class ConnectHandler {
    /**
     * The cap on in-flight messages, and the default if the client sets no Receive Maximum (MQTT 3.1.1 clients
     * cannot).
     */
    private static final int IN_FLIGHT_DEFAULT = 1_000;

    private static final int CLIENT_ID_CHARS_MAX = 1_024;
    private static final long SECOND_MS = 1_000;

    private final Connections connections;
    private final ClientConnection client;

    ConnectHandler(Connections connections, ClientConnection client) {
        this.connections = connections;
        this.client = client;
    }

    void connect(MqttConnectMessage packet) {
        MqttConnectVariableHeader header = packet.variableHeader();
        boolean isFive = header.version() == MqttVersion.MQTT_5.protocolLevel();
        long packetBytesMax = number(header.properties(), MqttProperties.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE);
        client.speaks(
                isFive,
                packetBytesMax,
                number(header.properties(), MqttProperties.REQUEST_PROBLEM_INFORMATION, 1) != 0);
        client.charge();
        MemoryAccount memory = connections.access().broker().memory();
        if (!memory.hasRoom(MemoryUse.CONNECTIONS, 1)) {
            refuse(RefusedException.overBudget(memory, MemoryUse.CONNECTIONS));
            return;
        }
        String given = packet.payload().clientIdentifier();
        String clientId = given == null || given.isEmpty()
                ? "auto-" + UUID.randomUUID().toString().replace("-", "")
                : given;
        String problem = problem(header, clientId, given == null || given.isEmpty());
        if (problem != null) {
            refuse(MqttConnectReturnCode.CONNECTION_REFUSED_CLIENT_IDENTIFIER_NOT_VALID, problem);
            return;
        }
        if (header.properties().getProperty(MqttProperties.AUTHENTICATION_METHOD) != null) {
            refuse(
                    MqttConnectReturnCode.CONNECTION_REFUSED_BAD_AUTHENTICATION_METHOD,
                    "authentication method: set (expected: none; use a user name and password)");
            return;
        }
        Will will = Will.of(packet);
        String willProblem =
                will == null ? null : TopicName.problem(will.content().topic());
        if (willProblem != null) {
            refuse(MqttConnectReturnCode.CONNECTION_REFUSED_TOPIC_NAME_INVALID, willProblem);
            return;
        }
        byte[] password = packet.payload().passwordInBytes();
        login(
                packet.payload().userName(),
                password == null ? null : new String(password, StandardCharsets.UTF_8),
                user -> enter(header, clientId, given == null || given.isEmpty(), user, will));
    }

    private static @Nullable String problem(MqttConnectVariableHeader header, String clientId, boolean isOurs) {
        if (clientId.length() > CLIENT_ID_CHARS_MAX || clientId.chars().anyMatch(Character::isISOControl)) {
            return "client id: " + clientId.length() + " characters (expected: at most " + CLIENT_ID_CHARS_MAX
                    + ", without control characters)";
        }
        boolean isOlder = header.version() != MqttVersion.MQTT_5.protocolLevel();
        return isOurs && isOlder && !header.isCleanSession()
                ? "client id: '' (expected: non-empty for a persistent session)"
                : null;
    }

    private interface LoggedIn {
        void as(Principal user);
    }

    /** Authenticates off the event loop, because checking a password is slow. */
    private void login(@Nullable String name, @Nullable String password, LoggedIn next) {
        X509Certificate certificate = client.certificate();
        connections.access().broker().readers().runAside(() -> {
            Runnable step;
            try {
                Principal user = connections.logins().login(client.address(), name, password, certificate);
                step = () -> next.as(user);
            } catch (RefusedException why) {
                step = () -> refuse(why);
            }
            connections.access().loop().execute(step);
        });
    }

    private void enter(
            MqttConnectVariableHeader header, String clientId, boolean isOurs, Principal user, @Nullable Will will) {
        if (!client.isOpen()) {
            return;
        }
        MqttProperties properties = header.properties();
        long expiryS = client.isFive()
                ? number(properties, MqttProperties.SESSION_EXPIRY_INTERVAL, 0)
                : header.isCleanSession() ? 0 : connections.sessions().expirySMax();
        long packetBytesMax = number(properties, MqttProperties.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE);
        int inFlightMax = (int)
                Math.min(IN_FLIGHT_DEFAULT, number(properties, MqttProperties.RECEIVE_MAXIMUM, IN_FLIGHT_DEFAULT));
        if (packetBytesMax == 0 || inFlightMax == 0) {
            refuse(MqttConnectReturnCode.CONNECTION_REFUSED_PROTOCOL_ERROR, "receive maximum or packet size: 0");
            return;
        }
        int keepAliveS = header.keepAliveTimeSeconds();
        long silenceMs = keepAliveS == 0 ? Long.MAX_VALUE : keepAliveS * SECOND_MS * 3 / 2;
        client.isNow(clientId, user, silenceMs);
        if (will != null) {
            String topic = TopicName.of(will.content().topic()).topic();
            if (!client.principal().maySend(topic) || !TopicName.isForApplications(topic)) {
                refuse(new RefusedException(
                        Refusal.NOT_PERMITTED, "the user may not send to the topic '" + topic + "'"));
                return;
            }
            MemoryAccount memory = connections.access().broker().memory();
            Charge charge = memory.newCharge(MemoryUse.SUBSCRIPTIONS);
            if (!charge.tryAdd(will.heapBytes())) {
                refuse(RefusedException.overBudget(memory, MemoryUse.SUBSCRIPTIONS));
                return;
            }
            client.has(new LastWill(connections, user, will, charge));
        }
        Sessions.Arrival arrival =
                new Sessions.Arrival(clientId, user, header.isCleanSession(), expiryS, inFlightMax, client);
        connections.sessions().connect(arrival, new Answer<>() {
            @Override
            public void done(Sessions.Connected connected) {
                client.has(connected.session());
                if (!client.isOpen()) {
                    client.closed(); // The client disconnected in the meantime, so detach it from the session.
                    return;
                }
                client.answer(Packets.connected(
                        MqttConnectReturnCode.CONNECTION_ACCEPTED,
                        connected.wasThere(),
                        client.isFive() ? terms(expiryS, isOurs ? clientId : null) : MqttProperties.NO_PROPERTIES));
                connected.session().pump();
                client.goOn();
            }

            @Override
            public void refused(RefusedException why) {
                refuse(why);
            }

            @Override
            public void unknown(String detail) {
                client.close();
            }
        });
    }

    private static long number(MqttProperties properties, int id, long missing) {
        return properties.getProperty(id) instanceof IntegerProperty given
                ? Integer.toUnsignedLong(given.value())
                : missing;
    }

    /** Returns the MQTT 5 CONNACK properties. */
    private MqttProperties terms(long expiryS, @Nullable String assignedId) {
        MqttProperties terms = new MqttProperties();
        long expirySMax = connections.sessions().expirySMax();
        if (expiryS > expirySMax) {
            terms.add(new IntegerProperty(MqttProperties.SESSION_EXPIRY_INTERVAL, (int) expirySMax));
        }
        if (assignedId != null) {
            terms.add(new StringProperty(MqttProperties.ASSIGNED_CLIENT_IDENTIFIER, assignedId));
        }
        ConnectionLimits limits = connections.limits();
        terms.add(new IntegerProperty(MqttProperties.MAXIMUM_PACKET_SIZE, limits.packetBytesMax()));
        terms.add(new IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, limits.publishesMax()));
        terms.add(new IntegerProperty(MqttProperties.TOPIC_ALIAS_MAXIMUM, limits.topicAliasesMax()));
        return terms;
    }

    private void refuse(RefusedException why) {
        if (why.refusal() == Refusal.STOPPED) {
            // Close without a reason code: clients then reconnect and find the leader, whereas some stop permanently
            // if rejected.
            client.close();
            return;
        }
        refuse(
                switch (why.refusal()) {
                    case UNAUTHENTICATED -> MqttConnectReturnCode.CONNECTION_REFUSED_BAD_USERNAME_OR_PASSWORD;
                    case NOT_PERMITTED -> MqttConnectReturnCode.CONNECTION_REFUSED_NOT_AUTHORIZED_5;
                    case BUSY -> MqttConnectReturnCode.CONNECTION_REFUSED_QUOTA_EXCEEDED;
                    default -> MqttConnectReturnCode.CONNECTION_REFUSED_SERVER_UNAVAILABLE_5;
                },
                why.detail());
    }

    private void refuse(MqttConnectReturnCode code, String text) {
        connections.complaints().warn("connect", "Rejected the MQTT client " + client.remoteAddress() + ": " + text);
        client.refuse(
                client.isFive()
                        ? Packets.connected(code, false, Packets.reasonText(client.lastReason(text, 0)))
                        : Packets.connected(older(code), false, MqttProperties.NO_PROPERTIES));
    }

    private static MqttConnectReturnCode older(MqttConnectReturnCode code) {
        return switch (code) {
            case CONNECTION_REFUSED_CLIENT_IDENTIFIER_NOT_VALID ->
                MqttConnectReturnCode.CONNECTION_REFUSED_IDENTIFIER_REJECTED;
            case CONNECTION_REFUSED_BAD_USERNAME_OR_PASSWORD ->
                MqttConnectReturnCode.CONNECTION_REFUSED_BAD_USER_NAME_OR_PASSWORD;
            case CONNECTION_REFUSED_NOT_AUTHORIZED_5 -> MqttConnectReturnCode.CONNECTION_REFUSED_NOT_AUTHORIZED;
            default -> MqttConnectReturnCode.CONNECTION_REFUSED_SERVER_UNAVAILABLE;
        };
    }
}
