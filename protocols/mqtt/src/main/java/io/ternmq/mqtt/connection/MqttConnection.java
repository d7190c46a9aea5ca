package io.ternmq.mqtt.connection;

import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.handler.ssl.SslHandler;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.mqtt.session.MqttDelivery;
import io.ternmq.mqtt.session.MqttSession;
import io.ternmq.mqtt.session.SessionConnection;
import io.ternmq.node.gateway.Tunnels;
import io.ternmq.protocol.access.CountedConnection;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.access.UserQuota;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.net.UnreadResponses;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.tls.PeerCertificate;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/** An MQTT client's connection. Confined to the MQTT event loop, except for {@link #close}. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write or close surfaces as a closed connection.
final class MqttConnection implements SessionConnection {
    /**
     * The heap size of an idle connection and its session, measured with epoll. The client id, buffers, subscriptions
     * and the overhead of NIO or TLS are charged in addition.
     */
    private static final int HEAP_BYTES = 2_250;

    private static final int NIO_HEAP_BYTES = 600;
    private static final int TLS_HEAP_BYTES = 18 * 1024;

    /** A client may be silent for one and a half times its Keep Alive. */
    private static final long TIMEOUT_MS_PER_KEEP_ALIVE_S = 1_500;

    private final Channel channel;
    private final MqttConnections connections;

    private final PacketReader reader;
    private final PacketWriter writer;
    private final MqttMembership membership;
    private long connectingSinceMs;
    private int ownBytes;
    private boolean isBorrowing;
    private HostAddress address;
    private ClientOptions options = ClientOptions.UNKNOWN;
    private String id = "";
    private Principal login = Principal.UNAUTHENTICATED;
    private boolean isAdmitted;
    private boolean isAccepted;
    private boolean isEnded;
    private int keepAliveS;
    private long lastPacketMs;

    /** Null until the client first falls behind, to keep idle connections small. */
    private @Nullable UnreadResponses unread;

    /** Whose memory {@link #ownBytes} are. The address may change after they are charged. */
    private Owner chargedOwner = Owner.SERVER;

    private boolean isSuspended;
    private long heldBytes;
    private boolean isThrottled;
    private int publishes;
    private long publishBytes;
    private @Nullable MqttSession session;
    private @Nullable LastWill will;
    private @Nullable TopicAliases aliases;
    private @Nullable CountedConnection counted;
    private @Nullable ConnectionQuota quota;

    MqttConnection(Channel channel, MqttConnections connections, PacketReader reader) {
        this.reader = reader;
        this.writer = new PacketWriter(
                channel, connections.sessions().memory(), connections.sessions().cache());

        this.channel = channel;
        this.connections = connections;
        this.address = HostAddress.of((InetSocketAddress) channel.remoteAddress());
        this.connectingSinceMs = connections.pubSub().nowMs();
        this.lastPacketMs = connectingSinceMs;
        this.membership = new MqttMembership(connections, this);
    }

    // Identity

    @Override
    public String id() {
        return id;
    }

    @Override
    public Principal principal() {
        return connections.pubSub().access().refresh(login);
    }

    @Override
    public Owner owner() {
        return new Owner(login.name(), address, id);
    }

    /** Sets the address that a proxy has reported, which precedes the first packet. */
    void setAddress(HostAddress client) {
        address = client;
    }

    HostAddress address() {
        return address;
    }

    @Override
    public String remoteAddress() {
        return address.toString();
    }

    /**
     * Returns whether the connection is open. After the client closes the socket, this stays true until the packets
     * already received are handled.
     */
    @Override
    public boolean isOpen() {
        return !isEnded;
    }

    @Override
    public boolean isDraining() {
        return !isEnded && reader.isInputClosed();
    }

    /**
     * Charges the connection's own memory, and returns whether that is within the budget. Called again once TLS use and
     * the client id are known.
     */
    boolean charge(int clientIdChars, boolean withHeadroom) {
        releaseOwnBytes();
        MemoryAccount memory = connections.pubSub().memory();
        boolean hasTls = channel.pipeline().get(SslHandler.class) != null;
        ownBytes = HEAP_BYTES
                + Character.BYTES * clientIdChars
                + (channel instanceof AbstractNioChannel ? NIO_HEAP_BYTES : 0)
                + (hasTls ? TLS_HEAP_BYTES : 0);
        // TLS connections never borrow from other memory reserves, because their heap size is too uncertain.
        isBorrowing = !hasTls && memory.lendsToConnection(ownBytes);
        chargedOwner = withHeadroom ? Owner.SERVER : Owner.of(address).party();
        boolean fits = isBorrowing
                || (withHeadroom
                        ? memory.hasHeadroom(MemoryUse.CONNECTIONS, ownBytes)
                        : memory.admits(MemoryUse.CONNECTIONS, chargedOwner, ownBytes));
        chargedOwner = fits ? chargedOwner : Owner.SERVER;
        memory.charge(ownUse(), ownBytes);
        return fits;
    }

    private MemoryUse ownUse() {
        return isBorrowing ? MemoryUse.BORROWED : MemoryUse.CONNECTIONS;
    }

    private void releaseOwnBytes() {
        connections.pubSub().memory().release(ownUse(), chargedOwner, ownBytes);
        ownBytes = 0;
    }

    TopicAliases aliases() {
        if (aliases == null) {
            aliases = new TopicAliases(connections.pubSub().memory(), owner());
        }
        return aliases;
    }

    MqttMembership presence() {
        return membership;
    }

    boolean isV5() {
        return options.isV5();
    }

    ClientOptions options() {
        return options;
    }

    void setOptions(ClientOptions newOptions) {
        options = newOptions;
    }

    void markAdmitted() {
        isAdmitted = true;
    }

    boolean isAdmitted() {
        return isAdmitted;
    }

    /**
     * Records a successful login.
     *
     * @param newKeepAliveS the Keep Alive in seconds; 0 for none
     */
    void setAuthenticated(String clientId, Principal newLogin, int newKeepAliveS) {
        id = clientId;
        login = newLogin;
        keepAliveS = newKeepAliveS;
    }

    /**
     * Counts this connection for its user. A device that reconnects is admitted although its old connection lingers.
     *
     * @throws RejectedException if the user has too many connections
     */
    void countForUser() {
        if (!login.name().isEmpty()) {
            counted = new CountedConnection(quotas());
            counted.admit(login, connections.sessions().isConnectedAs(id, login));
        }
    }

    private Quotas quotas() {
        return connections.pubSub().access().quotas();
    }

    /** Allocates it on first use, because most users have no quota. */
    private ConnectionQuota quota() {
        if (quota == null) {
            quota = new ConnectionQuota(this, quotas(), reader::resume);
        }
        return quota;
    }

    /** Returns false if the next PUBLISH must wait for the user's rate. Reading then resumes by itself. */
    boolean admitsPublish() {
        return (quota == null && (!quotas().exist() || quotas().sendWaitMs(principal()) == 0))
                || quota().admitsPublish();
    }

    /** Returns whether a PUBLISH is waiting for the user's rate. */
    boolean holdsPublish() {
        return quota != null && quota.sendPause().isActive();
    }

    private boolean holdsDeliveries() {
        return quota != null && quota.holdsDeliveries();
    }

    /** Sends the successful CONNACK, which precedes every other packet. */
    void accept(byte[] connAck) {
        isAccepted = true;
        connections.traffic().clientAccepted();
        markActive();
        reply(connAck);
    }

    boolean awaitsPasswordHash() {
        return !isAccepted && connections.passwords().contains(this);
    }

    boolean isAccepted() {
        return isAccepted;
    }

    void attach(LastWill newWill) {
        will = newWill;
    }

    @Nullable
    LastWill will() {
        return will;
    }

    void attach(MqttSession newSession) {
        session = newSession;
        membership.renew(newSession);
    }

    /** Returns null until CONNECT has completed. */
    @Nullable
    MqttSession session() {
        return session;
    }

    /** Returns the verified client certificate from the TLS handshake, or null if there is none. */
    @Nullable
    X509Certificate certificate() {
        return channel.pipeline().get(SslHandler.class) == null
                ? Tunnels.certificate(channel)
                : PeerCertificate.of(channel);
    }

    void later(long delayMs, Runnable step) {
        connections.pubSub().later(delayMs, step);
    }

    // Inbound

    void markActive() {
        lastPacketMs = connections.pubSub().nowMs();
    }

    /** Called when the client acknowledges a delivery, which shows that it is still reading. */
    void markProgress() {
        if (unread != null) {
            unread.markProgress();
        }
    }

    /**
     * Suspends packet processing until {@link #resume}.
     *
     * @param bytes the request's estimated heap size, which stays charged while processing is suspended
     */
    void suspend(long bytes) {
        isSuspended = true;
        // Add rather than assign, because a rejected publish may suspend a connection that is already suspended.
        heldBytes += bytes;
        connections.requestBytesChanged(bytes);
    }

    void resume() {
        releaseSuspension();
        reader.resume();
    }

    private void releaseSuspension() {
        long bytes = heldBytes;
        heldBytes = 0;
        connections.requestBytesChanged(-bytes);
        isSuspended = false;
    }

    /** Counts an in-flight PUBLISH. Packet processing pauses while there are too many. */
    void publishStarted(long bytes) {
        publishes++;
        publishBytes += bytes;
        connections.requestBytesChanged(bytes);
        if (!isThrottled
                && (publishes >= MqttConnectionLimits.PUBLISHES_MAX
                        || publishBytes >= MqttConnectionLimits.PUBLISH_BYTES_MAX
                        || connections.isFull())) {
            isThrottled = true;
            hit(connections.isFull() ? LimitKind.IN_FLIGHT_BYTES : LimitKind.CONNECTION_PIPELINE);
        }
    }

    /** Called once the message is stored or rejected. */
    void publishCompleted(long bytes) {
        publishes--;
        publishBytes -= bytes;
        connections.requestBytesChanged(-bytes);
        resumeIfUnthrottled();
    }

    void resumeIfUnthrottled() {
        if (isThrottled
                && publishes <= MqttConnectionLimits.PUBLISHES_MAX / 2
                && publishBytes <= MqttConnectionLimits.PUBLISH_BYTES_MAX / 2
                && !connections.isFull()) {
            isThrottled = false;
            reader.resume();
        }
    }

    /** Returns whether a packet that has just been decoded must be dropped, because an earlier one was rejected. */
    boolean isStopped() {
        return isEnded || isSuspended;
    }

    boolean isPaused() {
        return isSuspended || isThrottled || (writer.hasTooManyUnreadReplies() && channel.isActive());
    }

    // Outbound

    @Override
    public boolean isReady() {
        return isAccepted && !isEnded && writer.isReady() && !holdsDeliveries();
    }

    @Override
    public PublishResult publish(
            MqttDelivery delivery, ApplicationMessage message, int packetId, boolean isDuplicate, long nowMs) {
        long secondsLeft = message.secondsLeft(nowMs);
        if (secondsLeft == 0 && !isDuplicate) {
            return PublishResult.EXPIRED;
        }
        if (SysTopics.covers(message.topic())) {
            return PublishResult.RESERVED_TOPIC;
        }
        PublishEncoder packet = PublishEncoder.of(isV5(), delivery, message, packetId, isDuplicate, secondsLeft);
        if (!prepare(packet, message.payload().length)) {
            return PublishResult.TOO_LARGE;
        }
        writer.publish(packet, message, nowMs);
        return PublishResult.WRITTEN;
    }

    /** Writes a small QoS 0 message that is not from the log. Requires {@link #isReady}. */
    void publish(String topic, byte[] payload, boolean isRetained, int... identifiers) {
        PublishEncoder packet = new PublishEncoder(isV5(), topic, payload.length, isRetained, identifiers);
        if (prepare(packet, payload.length)) {
            writer.publish(packet, payload);
        }
    }

    /** Applies a topic alias, and returns whether the packet is within the client's Maximum Packet Size. */
    private boolean prepare(PublishEncoder packet, int payloadBytes) {
        int aliasesMax =
                Math.min(options.topicAliasesMax(), connections.limits().outboundAliasesMax());
        if (aliasesMax > 0) {
            aliases().assign(packet, aliasesMax, options.packetBytesMax());
        }
        int packetBytes = packet.packetBytes();
        if (packetBytes > options.packetBytesMax()) {
            connections.traffic().publishesDropped++;
            hit(LimitKind.MQTT_CLIENT_PACKET_SIZE);
            connections.warn("too large", "Skipped a message for " + describe(), tooLarge(packetBytes));
            return false;
        }
        connections.traffic().publishSent(packetBytes, payloadBytes);
        UserQuota ofUser = quotas().exist() ? quotas().of(principal()) : null;
        if (ofUser != null) {
            quota().onDelivered(ofUser, packetBytes);
        }
        return true;
    }

    private String tooLarge(int packetBytes) {
        return "packet: " + packetBytes + " bytes (expected: at most " + options.packetBytesMax()
                + ", the client's Maximum Packet Size)";
    }

    /** Reports that a limit has rejected or paused this client, or dropped its messages. */
    void hit(LimitKind limit) {
        connections.pubSub().memory().limits().hit(limit, name());
    }

    String name() {
        return address.nameOf(login.name(), id);
    }

    private String describe() {
        return "the MQTT client " + (id.isEmpty() ? "" : "'" + id + "' at ") + remoteAddress();
    }

    @Override
    public void release(int packetId) {
        write(Packets.reply(options, PacketType.PUBREL, packetId, ReasonCode.SUCCESS, ""));
    }

    /** Sends a packet other than PUBLISH, or closes the connection if it exceeds the client's Maximum Packet Size. */
    void reply(byte[] packet) {
        if (packet.length > options.packetBytesMax()) {
            reject(ReasonCode.PACKET_TOO_LARGE, tooLarge(packet.length));
        } else {
            write(packet);
            writer.flushSoon();
        }
    }

    private void write(byte[] packet) {
        connections.traffic().packetSent(packet.length);
        writer.write(packet);
    }

    @Override
    public void flush() {
        if (reader.isReading()) {
            writer.flushSoon();
        } else {
            writer.flush();
        }
    }

    void writabilityChanged() {
        if (channel.isWritable()) {
            writer.resume();
            if (session == null) {
                writer.flush();
            } else {
                session.pump();
            }
            if (reader.isPaused()) {
                later(0, reader::resume); // Deferred, to avoid running inside a flush.
            }

        } else {
            watchUnread();
        }
    }

    /** Most devices never fall behind, so a connection is watched only once it has. */
    private void watchUnread() {
        if (unread == null && channel.isActive()) {
            unread = UnreadResponses.watch(channel, connections.readers(), this::name);
        }
    }

    /** A client that has stopped is behind even if its window is not full. */
    private long unreadMs() {
        return unread == null ? 0 : Math.max(unread.unreadMs(), unread.stoppedMs());
    }

    // Closing

    /** Closes the connection if the client has timed out, or lags while memory is short. */
    void sweep(boolean renewsMembership, boolean requestsWait) {
        long nowMs = connections.pubSub().nowMs();
        if (isEnded) {
            return;
        }
        if (writer.heldBytes() > 0) {
            watchUnread(); // many windows that are half full can take all memory, and then none of them fills
        }
        if (writer.hasTooManyUnreadReplies()) {
            hit(LimitKind.RESPONSE_MEMORY);
        }
        if (holdsPublish() && hasGivenUp(nowMs)) {
            connections.warn(
                    "bytes-in",
                    "Closed " + describe(),
                    "it disconnected or timed out while its messages waited for the bytes-in quota of user '"
                            + login.name() + "'");
            close();
            return;
        }
        if (reader.isPaused()
                && !holdsPublish()
                && (channel.isWritable() || (unread != null && unread.isReadingSlowly()))) {
            // Reading is paused, so the client's pings go unseen. Restart the keep-alive timeout.
            lastPacketMs = nowMs;
        }
        MqttConnectionLimits limits = connections.limits();
        if (awaitsPasswordHash()) {
            connectingSinceMs = nowMs; // The client would only come back to the end of the queue.
        } else if (!isAccepted && nowMs - connectingSinceMs > limits.connectMs()) {
            timedOut(
                    "mqtt.connect-timeout",
                    isAdmitted ? "CONNECT: not processed by this server" : "CONNECT: incomplete",
                    limits.connectMs());
        } else if (hasKeepAliveExpired(nowMs)) {
            String see = keepAliveS == limits.keepAliveSMax() ? "; see mqtt.keep-alive-max" : "";
            reject(
                    ReasonCode.KEEP_ALIVE_TIMEOUT,
                    "keep-alive timeout; send a packet at least every " + keepAliveS + " s" + see);
        } else if (unread != null && unread.hasTimedOut()) {
            close(); // its remaining packets may be waiting for it to read their responses
        } else if (session != null && !principal().isAuthenticated()) {
            endWithLogin();
        } else if (isLagging(nowMs - DeliveryMemory.LAG_MS_MAX)) {
            end(ReasonCode.QUOTA_EXCEEDED, connections.pubSub().memory().reportRejection(MemoryUse.DELIVERIES, name()));
        } else {
            if (renewsMembership && session != null) {
                session.renewMemberships();
                membership.renew(session);
            }
            reader.sweep(nowMs, requestsWait);
        }
    }

    /** Closes the connection because its credentials have expired, its user is gone, or a login is now required. */
    void endWithLogin() {
        if (!isEnded) {
            end(ReasonCode.NOT_AUTHORIZED, "not authenticated");
        }
    }

    private boolean hasKeepAliveExpired(long nowMs) {
        return keepAliveS > 0 && nowMs - lastPacketMs > keepAliveS * TIMEOUT_MS_PER_KEEP_ALIVE_S;
    }

    /** A socket that is not read may not show that it was closed, but a client whose pings go unanswered leaves. */
    private boolean hasGivenUp(long nowMs) {
        return hasKeepAliveExpired(nowMs)
                || (isDraining() && quota().sendPause().isTooLongAfterDisconnect());
    }

    /** Call while memory is tight. A client that has stopped reading then gets no QoS 0 messages until it reads. */
    void dropIfStopped() {
        boolean hasStopped = unread != null && unread.stoppedMs() >= DeliveryMemory.STOPPED_MS_MIN;
        if (session != null && (hasStopped || holdsDeliveries())) {
            long bytesBefore = session.deliveryBytes();
            session.dropUntilRead();
            reportShed(session, bytesBefore);
        }
    }

    private void reportShed(MqttSession shed, long bytesBefore) {
        if (shed.deliveryBytes() < bytesBefore) {
            hit(LimitKind.MQTT_SLOW_SUBSCRIBER);
            connections.warn(
                    "shed",
                    "Dropped QoS 0 messages for the slow MQTT client '" + id + "'",
                    "memory.budget-size is used up");
        }
    }

    private void timedOut(String setting, String problem, long timeoutMs) {
        connections.warn(
                setting, "Closed " + describe(), problem + " after " + timeoutMs + " ms (see " + setting + ")");
        close();
    }

    /**
     * Returns whether the client must be disconnected for lagging. If memory is tight and the client holds more than
     * its fair share, this first drops its old QoS 0 messages. The result is true if the client is then still behind
     * and above its share.
     */
    private boolean isLagging(long beforeMs) {
        DeliveryMemory deliveries = connections.sessions().memory();
        long unreadBytes = writer.heldBytes();
        long shareBytes = deliveries.fairShareBytes(connections.count());
        if (session == null || !deliveries.isTight() || unreadBytes + session.deliveryBytes() <= shareBytes) {
            return false;
        }
        long bytesBefore = session.deliveryBytes();
        boolean isBehind =
                session.shed(beforeMs) || unreadMs() >= DeliveryMemory.LAG_MS_MAX || writer.isWritingSince(beforeMs);
        reportShed(session, bytesBefore);
        return isBehind && unreadBytes + session.deliveryBytes() > shareBytes;
    }

    @Override
    public void end(CloseReason cause) {
        switch (cause) {
            case TAKEN_OVER -> end(ReasonCode.SESSION_TAKEN_OVER, "");
            case TOO_SLOW ->
                end(
                        ReasonCode.QUOTA_EXCEEDED,
                        "too many messages are queued for this client (see mqtt.session-messages-max)");
            case DELETED -> end(ReasonCode.ADMINISTRATIVE_ACTION, "an administrator has deleted the session");
        }
    }

    @Override
    public void subscriptionsChanged() {
        if (session != null) {
            connections.sys().update(this, session.systemSubscriptions());
            presence().renew(session);
        }
    }

    /** Closes the connection. An MQTT 5 client gets the reason code first, if its CONNACK has been sent. */
    void end(int reason, String text) {
        closeAfter(isAccepted && isV5() ? Packets.disconnect(options, reason, text) : null);
    }

    private void closeAfter(byte @Nullable [] lastPacket) {
        if (lastPacket != null && lastPacket.length <= options.packetBytesMax()) {
            reply(lastPacket);
        }
        close();
    }

    /**
     * Closes the connection after a rejection. Transient errors send no reason code, so that the client reconnects.
     */
    void end(RejectedException cause) {
        if (cause.errorCode() != ErrorCode.STOPPED) {
            connections.warn("request", "Closed " + describe(), cause.detail());
        }
        switch (cause.errorCode().kind()) {
            case BUSY, UNAVAILABLE -> close();
            default -> end(ReasonCode.of(cause.errorCode()), cause.detail());
        }
    }

    /**
     * Logs the client's error and closes the connection, sending the CONNACK or DISCONNECT that its protocol version
     * defines.
     */
    void reject(int reason, String text) {
        connections.warn("closed " + reason, (isAccepted ? "Closed " : "Rejected ") + describe(), text);
        if (isAccepted) {
            end(reason, text);
        } else {
            closeAfter(Packets.connectRejection(options, reason, text));
        }
    }

    void discardWill() {
        if (will != null) {
            LastWill discarded = will;
            will = null;
            connections.wills().discard(discarded);
        }
    }

    /** Releases the connection's resources and detaches it from its session. Idempotent. */
    void closed() {
        isEnded = true;
        connections.closed(this);
        membership.end();
        if (counted != null) {
            counted.close();
        }
        writer.close();
        reader.release();
        releaseSuspension();
        releaseOwnBytes();
        if (aliases != null) {
            aliases.release();
        }
        MqttSession ended = session;
        session = null;
        LastWill lost = will;
        if (ended != null && lost != null && isAccepted) {
            will = null;
            connections.wills().trigger(lost, ended.expiryS());
        }
        discardWill();
        if (ended != null) {
            connections.sessions().disconnected(ended, this);
        }
    }

    /**
     * Closes the connection without a reason code, so that the client reconnects. Some clients, such as mosquitto's,
     * stop permanently if they get a reason code.
     */
    void close() {
        if (channel.eventLoop().inEventLoop()) {
            isEnded = true;
            writer.flush();
            channel.close();
            closed();
        } else {
            channel.close();
        }
    }
}
