package io.ternmq.mqtt.connection;

import io.ternmq.mqtt.session.MqttSession;
import io.ternmq.mqtt.session.MqttSessions;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.security.cert.X509Certificate;
import java.util.UUID;
import java.util.function.Supplier;

/** Handles one CONNECT: checks it, authenticates, opens the session, stores the will, and responds. */
final class ConnectHandler implements Callback<MqttSessions.ConnectResult> {
    /** Follows the user's name in a bound client id. No user name contains it, and {@code ${clientid}} allows it. */
    private static final char USER_SEPARATOR = '~';

    private final MqttConnections connections;
    private final MqttConnection client;
    private final ClientPacket.Connect packet;
    private final MqttConnectionLimits limits;
    private String clientId;

    ConnectHandler(MqttConnections connections, MqttConnection client, ClientPacket.Connect packet) {
        this.connections = connections;
        this.client = client;
        this.packet = packet;
        this.limits = connections.limits();
        this.clientId = packet.clientId().isEmpty()
                ? "auto-" + UUID.randomUUID().toString().replace("-", "")
                : packet.clientId();
    }

    /** @throws PacketRejection if the client is rejected before its authentication */
    void connect() {
        connections.admit(client);
        MemoryAccount memory = connections.pubSub().memory();
        if (!client.charge(clientId.length(), false)) {
            onRejected(RejectedException.overBudget(memory, MemoryUse.CONNECTIONS, client.owner()));
            return;
        }
        checkClientId();
        checkOptions();
        login();
    }

    private void checkClientId() {
        int charsMax = limits.clientIdCharsMax();
        if (packet.clientId().length() > charsMax) {
            throw new PacketRejection(
                    ReasonCode.CLIENT_ID_INVALID,
                    "client id: " + clientId.length() + " characters (expected: at most " + charsMax
                            + "; see mqtt.client-id-length-max)");
        }
        if (clientId.chars().anyMatch(Character::isISOControl)) {
            throw new PacketRejection(
                    ReasonCode.CLIENT_ID_INVALID, "client id: '" + clientId + "' (expected: no control characters)");
        }
        boolean mayBeEmpty =
                client.isV5() || (packet.isCleanStart() && client.options().level() == ClientOptions.MQTT_3_1_1);
        if (packet.clientId().isEmpty() && !mayBeEmpty) {
            throw new PacketRejection(
                    ReasonCode.CLIENT_ID_INVALID,
                    "client id: '' (expected: non-empty for a persistent session, and with MQTT 3.1)");
        }
    }

    private void checkOptions() {
        if (packet.authenticationMethod() != null) {
            throw new PacketRejection(
                    ReasonCode.BAD_AUTHENTICATION_METHOD,
                    "authentication method: '" + packet.authenticationMethod()
                            + "' (expected: none; use a user name and password)");
        }
        // An MQTT 3 client cannot be told to use a shorter Keep Alive, so reject it. MQTT 3 has no return code for
        // this, so use the one that Mosquitto uses.
        if (keepAliveS() != packet.keepAliveS() && !client.isV5()) {
            throw new PacketRejection(
                    ReasonCode.CLIENT_ID_INVALID,
                    "keep alive: " + packet.keepAliveS() + " s (expected: 1.." + keepAliveS()
                            + "; see mqtt.keep-alive-max)");
        }
        int connAckBytes = connAck(false).length;
        if (connAckBytes > client.options().packetBytesMax()) {
            throw new PacketRejection(
                    ReasonCode.PACKET_TOO_LARGE,
                    "maximum packet size: " + client.options().packetBytesMax() + " (expected: at least " + connAckBytes
                            + ", for the CONNACK)");
        }
    }

    private int keepAliveS() {
        int requestedS = packet.keepAliveS();
        int secondsMax = limits.keepAliveSMax();
        return secondsMax > 0 && (requestedS == 0 || requestedS > secondsMax) ? secondsMax : requestedS;
    }

    /** Authenticates off the event loop, because checking a password is slow. */
    private void login() {
        X509Certificate certificate = client.certificate();
        Supplier<Runnable> login = () -> {
            try {
                Principal user = connections
                        .pubSub()
                        .access()
                        .login(client.address(), packet.userName(), packet.password(), certificate);
                return () -> openSession(user);
            } catch (RejectedException rejection) {
                return () -> onRejected(rejection);
            } catch (RuntimeException failure) {
                return () -> {
                    connections.warn(
                            "login", "Cannot check the login from " + client.remoteAddress(), failure.toString());
                    client.close();
                };
            }
        };
        if (connections.pubSub().access().needsPasswordHash(packet.userName(), packet.password())) {
            connections.passwords().add(client, login);
        } else {
            connections.pubSub().offload(login);
        }
    }

    /** @param userName empty on a server without users */
    private void bindClientId(String userName) {
        if (!connections.sessions().fleet().bindsClientIds() || userName.isEmpty()) {
            return;
        }
        String prefix = userName + USER_SEPARATOR;
        if (packet.clientId().isEmpty()) {
            clientId = prefix + clientId;
            checkOptions(); // the CONNACK has grown
        } else if (!clientId.equals(userName) && !clientId.startsWith(prefix)) {
            throw new PacketRejection(
                    ReasonCode.CLIENT_ID_INVALID,
                    "client id: '" + clientId + "' (expected: '" + userName + "', or one that starts with '" + prefix
                            + "'; see mqtt.bind-client-ids)");
        }
    }

    private void openSession(Principal user) {
        if (!client.isOpen()) {
            return;
        }
        try {
            bindClientId(user.name());
        } catch (PacketRejection rejection) {
            client.reject(rejection.reason(), rejection.detail());
            return;
        }
        client.setAuthenticated(clientId, user, keepAliveS());
        try {
            client.countForUser();
        } catch (RejectedException tooMany) {
            onRejected(tooMany);
            return;
        }
        Will will = packet.will();
        if (will != null) {
            try {
                client.attach(connections.wills().admit(clientId, user, client.address(), will));
            } catch (PacketRejection rejection) {
                client.reject(rejection.reason(), rejection.detail());
                return;
            }
        }
        MqttSessions sessions = connections.sessions();
        long expiryS = client.isV5() || packet.isCleanStart() ? packet.expiryS() : sessions.expirySMax();
        if (expiryS > sessions.expirySMax()) {
            connections.reportLowered("mqtt.session-expiry-max", clientId, expiryS, sessions.expirySMax());
        }
        if (keepAliveS() != packet.keepAliveS()) {
            connections.reportLowered("mqtt.keep-alive-max", clientId, packet.keepAliveS(), keepAliveS());
        }
        int inFlightMax = Math.min(limits.inFlightMax(), packet.receiveMax());
        sessions.connect(
                new MqttSessions.ConnectRequest(clientId, user, packet.isCleanStart(), expiryS, inFlightMax, client),
                this);
    }

    /** Publishes the previous connection's will first, so that a retained "offline" cannot replace a later "online". */
    @Override
    public void onSuccess(MqttSessions.ConnectResult result) {
        client.attach(result.session());
        if (!client.isOpen()) {
            // The client disconnected while the session was being opened, so detach it from the session.
            client.closed();
            return;
        }
        connections.wills().settle(clientId, client.principal(), result.sessionPresent(), () -> storeWill(result));
    }

    private void storeWill(MqttSessions.ConnectResult result) {
        LastWill will = client.will();
        if (will == null) {
            accept(result.session(), result.sessionPresent());
        } else {
            connections
                    .wills()
                    .arm(will, result.session().expiryS(), () -> accept(result.session(), result.sessionPresent()));
        }
    }

    private void accept(MqttSession session, boolean sessionPresent) {
        if (client.isOpen()) {
            client.accept(connAck(sessionPresent));
            if (sessionPresent) {
                connections.sys().update(client, session.systemSubscriptions());
            }
            session.pump();
            client.resume();
        }
    }

    private byte[] connAck(boolean sessionPresent) {
        long expirySMax = connections.sessions().expirySMax();
        return Packets.connAck(
                client.options(),
                sessionPresent,
                limits,
                packet.expiryS() > expirySMax ? expirySMax : ClientPacket.ABSENT,
                keepAliveS() == packet.keepAliveS() ? ClientPacket.ABSENT : keepAliveS(),
                packet.clientId().isEmpty() ? clientId : null);
    }

    @Override
    public void onRejected(RejectedException rejection) {
        if (rejection.errorCode() == ErrorCode.STOPPED) {
            // Close without a reason code, so that the client reconnects and finds the leader. Some clients stop
            // permanently if they get a rejection.
            client.close();
            return;
        }
        client.reject(
                switch (rejection.errorCode()) {
                    case UNAUTHENTICATED -> ReasonCode.BAD_CREDENTIALS;
                    case NOT_PERMITTED -> ReasonCode.NOT_AUTHORIZED;
                    case BUSY -> ReasonCode.QUOTA_EXCEEDED;
                    default -> ReasonCode.SERVER_UNAVAILABLE;
                },
                rejection.detail());
    }

    @Override
    public void onUnknown(String detail) {
        client.close();
    }
}
