package io.ternmq.mqtt.connection;

import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.request.Callback;
import io.ternmq.mqtt.session.MqttSessions;
import io.ternmq.node.pubsub.MqttRecords;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.memory.Charge;
import io.ternmq.shard.memory.MemoryAccount;
import io.ternmq.shard.memory.MemoryUse;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Handles CONNECT: accepts the client or rejects it with a reason code. */
final class ConnectHandler {
    /**
     * The upper limit on in-flight messages to a client. It is also the default if the client sets no Receive Maximum,
     * which MQTT 3.1.1 clients cannot set.
     */
    private static final int IN_FLIGHT_DEFAULT = 1_000;

    private static final int CLIENT_ID_CHARS_MAX = 1_024;
    private static final long SECOND_MS = 1_000;

    private final MqttConnections mqttConnections;
    private final MqttConnection client;

    ConnectHandler(MqttConnections mqttConnections, MqttConnection client) {
        this.mqttConnections = mqttConnections;
        this.client = client;
    }

    void connect(MqttConnectMessage packet) {
        MqttConnectVariableHeader header = packet.variableHeader();
        boolean isV5 = header.version() == MqttVersion.MQTT_5.protocolLevel();
        long packetBytesMax = number(header.properties(), MqttProperties.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE);
        client.setProtocolOptions(
                isV5, packetBytesMax, number(header.properties(), MqttProperties.REQUEST_PROBLEM_INFORMATION, 1) != 0);
        client.charge();
        MemoryAccount memory = mqttConnections.pubSub().memory();
        if (!memory.hasCapacity(MemoryUse.CONNECTIONS, 1)) {
            reject(RejectedException.overBudget(memory, MemoryUse.CONNECTIONS));
            return;
        }
        String given = packet.payload().clientIdentifier();
        String clientId = given == null || given.isEmpty()
                ? "auto-" + UUID.randomUUID().toString().replace("-", "")
                : given;
        String problem = validateClientId(header, clientId, given == null || given.isEmpty());
        if (problem != null) {
            reject(MqttConnectReturnCode.CONNECTION_REFUSED_CLIENT_IDENTIFIER_NOT_VALID, problem);
            return;
        }
        if (header.properties().getProperty(MqttProperties.AUTHENTICATION_METHOD) != null) {
            reject(
                    MqttConnectReturnCode.CONNECTION_REFUSED_BAD_AUTHENTICATION_METHOD,
                    "authentication method: set (expected: none; use a user name and password)");
            return;
        }
        Will will = Will.of(packet);
        String willProblem =
                will == null ? null : TopicName.validate(will.content().topic());
        if (willProblem != null) {
            reject(MqttConnectReturnCode.CONNECTION_REFUSED_TOPIC_NAME_INVALID, willProblem);
            return;
        }
        byte[] password = packet.payload().passwordInBytes();
        login(
                packet.payload().userName(),
                password == null ? null : new String(password, StandardCharsets.UTF_8),
                user -> openSession(header, clientId, given == null || given.isEmpty(), user, will));
    }

    private static @Nullable String validateClientId(
            MqttConnectVariableHeader header, String clientId, boolean isAssignedId) {
        if (clientId.length() > CLIENT_ID_CHARS_MAX || clientId.chars().anyMatch(Character::isISOControl)) {
            return "client id: " + clientId.length() + " characters (expected: at most " + CLIENT_ID_CHARS_MAX
                    + ", without control characters)";
        }
        boolean isV3 = header.version() != MqttVersion.MQTT_5.protocolLevel();
        return isAssignedId && isV3 && !header.isCleanSession()
                ? "client id: '' (expected: non-empty for a persistent session)"
                : null;
    }

    private interface LoginCallback {
        void onLogin(Principal user);
    }

    /** Authenticates off the event loop, because checking a password is slow. */
    private void login(@Nullable String name, @Nullable String password, LoginCallback next) {
        X509Certificate certificate = client.certificate();
        mqttConnections.pubSub().offload(() -> {
            try {
                Principal user = mqttConnections.pubSub().access().login(client.address(), name, password, certificate);
                return () -> next.onLogin(user);
            } catch (RejectedException rejection) {
                return () -> reject(rejection);
            }
        });
    }

    private void openSession(
            MqttConnectVariableHeader header,
            String clientId,
            boolean isAssignedId,
            Principal user,
            @Nullable Will will) {
        if (!client.isOpen()) {
            return;
        }
        MqttProperties properties = header.properties();
        long expiryS = client.isV5()
                ? number(properties, MqttProperties.SESSION_EXPIRY_INTERVAL, 0)
                : header.isCleanSession() ? 0 : mqttConnections.sessions().expirySMax();
        long packetBytesMax = number(properties, MqttProperties.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE);
        int inFlightMax = (int)
                Math.min(IN_FLIGHT_DEFAULT, number(properties, MqttProperties.RECEIVE_MAXIMUM, IN_FLIGHT_DEFAULT));
        if (packetBytesMax == 0 || inFlightMax == 0) {
            reject(MqttConnectReturnCode.CONNECTION_REFUSED_PROTOCOL_ERROR, "receive maximum or packet size: 0");
            return;
        }
        int keepAliveS = header.keepAliveTimeSeconds();
        long keepAliveTimeoutMs = keepAliveS == 0 ? Long.MAX_VALUE : keepAliveS * SECOND_MS * 3 / 2;
        client.setAuthenticated(clientId, user, keepAliveTimeoutMs);
        if (will != null) {
            String topic = TopicName.of(will.content().topic()).topic();
            if (!client.principal().mayPublish(topic, will.content().topic(), clientId)
                    || !MqttRecords.isForApplications(topic)) {
                reject(new RejectedException(
                        ErrorCode.NOT_PERMITTED, "the user may not send to the topic '" + topic + "'"));
                return;
            }
            MemoryAccount memory = mqttConnections.pubSub().memory();
            Charge charge = memory.newCharge(MemoryUse.SUBSCRIPTIONS);
            if (!charge.tryAdd(will.heapBytes())) {
                reject(RejectedException.overBudget(memory, MemoryUse.SUBSCRIPTIONS));
                return;
            }
            client.attach(new LastWill(mqttConnections, client.loop(), user, client.address(), will, charge));
        }
        MqttSessions.ConnectRequest connectRequest =
                new MqttSessions.ConnectRequest(clientId, user, header.isCleanSession(), expiryS, inFlightMax, client);
        mqttConnections.sessions().connect(connectRequest, new Callback<>() {
            @Override
            public void onSuccess(MqttSessions.ConnectResult connectResult) {
                client.attach(connectResult.session());
                if (!client.isOpen()) {
                    // The client disconnected while the session was being opened, so detach it from the session.
                    client.closed();
                    return;
                }
                client.reply(Packets.connAck(
                        MqttConnectReturnCode.CONNECTION_ACCEPTED,
                        connectResult.sessionPresent(),
                        client.isV5()
                                ? connAckProperties(expiryS, isAssignedId ? clientId : null)
                                : MqttProperties.NO_PROPERTIES));
                connectResult.session().pump();
                client.resume();
            }

            @Override
            public void onRejected(RejectedException rejection) {
                reject(rejection);
            }

            @Override
            public void onUnknown(String detail) {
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
    private MqttProperties connAckProperties(long expiryS, @Nullable String assignedId) {
        MqttProperties properties = new MqttProperties();
        long expirySMax = mqttConnections.sessions().expirySMax();
        if (expiryS > expirySMax) {
            properties.add(new IntegerProperty(MqttProperties.SESSION_EXPIRY_INTERVAL, (int) expirySMax));
        }
        if (assignedId != null) {
            properties.add(new StringProperty(MqttProperties.ASSIGNED_CLIENT_IDENTIFIER, assignedId));
        }
        MqttConnectionLimits limits = mqttConnections.limits();
        properties.add(new IntegerProperty(MqttProperties.MAXIMUM_PACKET_SIZE, limits.packetBytesMax()));
        properties.add(new IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, limits.publishesMax()));
        properties.add(new IntegerProperty(MqttProperties.TOPIC_ALIAS_MAXIMUM, limits.topicAliasesMax()));
        return properties;
    }

    private void reject(RejectedException rejection) {
        if (rejection.errorCode() == ErrorCode.STOPPED) {
            // Close without a reason code, so that the client reconnects and finds the leader. Some clients stop
            // permanently if they get a rejection.
            client.close();
            return;
        }
        reject(
                switch (rejection.errorCode()) {
                    case UNAUTHENTICATED -> MqttConnectReturnCode.CONNECTION_REFUSED_BAD_USERNAME_OR_PASSWORD;
                    case NOT_PERMITTED -> MqttConnectReturnCode.CONNECTION_REFUSED_NOT_AUTHORIZED_5;
                    case BUSY -> MqttConnectReturnCode.CONNECTION_REFUSED_QUOTA_EXCEEDED;
                    default -> MqttConnectReturnCode.CONNECTION_REFUSED_SERVER_UNAVAILABLE_5;
                },
                rejection.detail());
    }

    private void reject(MqttConnectReturnCode code, String text) {
        mqttConnections.warnings().warn("connect", "Rejected the MQTT client " + client.remoteAddress() + ": " + text);
        client.reject(
                client.isV5()
                        ? Packets.connAck(code, false, Packets.reasonText(client.connectionReason(text, 0)))
                        : Packets.connAck(toV3Code(code), false, MqttProperties.NO_PROPERTIES));
    }

    private static MqttConnectReturnCode toV3Code(MqttConnectReturnCode code) {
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
