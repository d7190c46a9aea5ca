package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.ssl.SslHandler;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.claim.Connection;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.memory.Charge;
import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.memory.MemoryBudget;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.mqtt.message.Publication;
import io.ternmq.mqtt.session.Delivery;
import io.ternmq.mqtt.session.Peer;
import io.ternmq.mqtt.session.Session;
import io.ternmq.protocol.message.HostAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT client's connection. Confined to the MQTT event loop, except for the thread-safe methods of
 * {@link Connection}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write or close surfaces as a closed connection.
final class ClientConnection implements Client, Connection, Peer {
    /** The heap estimate of an idle connection with its session, and what TLS adds. */
    static final int HEAP_BYTES = 4 * 1024;

    private static final int TLS_HEAP_BYTES = 16 * 1024;
    private static final int REASON_CHARS_MAX = 512;

    /** A packet's fixed header, packet id, reason code, and the lengths that go with a reason string. */
    private static final int REPLY_BYTES_MAX = 14;

    private final Channel channel;
    private final Connections connections;
    private final HostAddress address;
    private final MemoryLimit.Share memory = new MemoryLimit(Long.MAX_VALUE, Long.MAX_VALUE).newShare();
    private final PacketReader reader;
    private final PacketWriter writer;
    private final Presence presence;
    private final Charge ownCharge;
    private final Charge aliasCharge;
    private final long openedMs;
    private boolean isFive;
    private volatile String id = "";
    private Principal login = Principal.STRANGER;
    private boolean wantsReasons = true;
    private volatile boolean isEnded;
    private long packetBytesMax = Long.MAX_VALUE;
    private long silenceMsMax = Long.MAX_VALUE;
    private long heardMs;
    private long unreadSinceMs = Long.MAX_VALUE;
    private boolean isHeld;
    private long heldBytes;
    private boolean isThrottled;
    private int publishes;
    private long publishBytes;
    private @Nullable Session session;
    private @Nullable LastWill will;

    ClientConnection(Channel channel, Connections connections, PacketReader reader) {
        MemoryAccount account = connections.access().broker().memory();
        this.reader = reader;
        this.writer = new PacketWriter(
                channel, connections.sessions().memory(), connections.sessions().cache());
        this.presence = new Presence(connections, this);
        this.ownCharge = account.newCharge(MemoryUse.CONNECTIONS);
        this.aliasCharge = account.newCharge(MemoryUse.SUBSCRIPTIONS);
        this.channel = channel;
        this.connections = connections;
        this.address = HostAddress.of((InetSocketAddress) channel.remoteAddress());
        this.openedMs = connections.access().nowMs();
        this.heardMs = openedMs;
    }

    // Identity

    @Override
    public String id() {
        return id;
    }

    @Override
    public Principal principal() {
        return connections.logins().now(login);
    }

    @Override
    public HostAddress address() {
        return address;
    }

    @Override
    public String remoteAddress() {
        return address.toString();
    }

    @Override
    public String protocol() {
        return "mqtt";
    }

    /** Stays true after the client closes the socket, until the packets received before that are handled. */
    @Override
    public boolean isOpen() {
        return !isEnded;
    }

    @Override
    public boolean isDraining() {
        return !isEnded && reader.isInputClosed();
    }

    /** Charges the connection's own memory. Called again once TLS use and the client id are known. */
    void charge() {
        ownCharge.resize(HEAP_BYTES
                + (long) Character.BYTES * id.length()
                + (channel.pipeline().get(SslHandler.class) == null ? 0 : TLS_HEAP_BYTES));
    }

    /** Returns the charge for topic aliases, held until the connection closes. */
    Charge aliasCharge() {
        return aliasCharge;
    }

    Presence presence() {
        return presence;
    }

    /** No-op: MQTT clients do not rebalance queues. */
    @Override
    public void membersChanged(String group) {}

    boolean isFive() {
        return isFive;
    }

    /**
     * Applies the protocol options from CONNECT.
     *
     * @param packetBytes the Maximum Packet Size
     * @param newWantsReasons the Request Problem Information flag
     */
    void speaks(boolean newIsFive, long packetBytes, boolean newWantsReasons) {
        isFive = newIsFive;
        packetBytesMax = packetBytes;
        wantsReasons = newWantsReasons;
    }

    /**
     * Records a successful login.
     *
     * @param silenceMs the keep-alive timeout
     */
    void isNow(String clientId, Principal newLogin, long silenceMs) {
        id = clientId;
        login = newLogin;
        silenceMsMax = silenceMs;
        charge();
    }

    void has(LastWill newWill) {
        will = newWill;
    }

    /** Attaches the new or resumed session. */
    void has(Session newSession) {
        session = newSession;
        presence.renew(newSession);
    }

    /** Returns null until CONNECT has completed. */
    @Nullable
    Session session() {
        return session;
    }

    /** Returns the verified client certificate from the TLS handshake, or null if there is none. */
    @Nullable
    X509Certificate certificate() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        try {
            return tls != null && tls.engine().getSession().getPeerCertificates()[0] instanceof X509Certificate shown
                    ? shown
                    : null;
        } catch (SSLPeerUnverifiedException none) {
            return null;
        }
    }

    // Shard access

    @Override
    public void later(long delayMs, Completion step) {
        connections.access().own().later(delayMs, step);
    }

    @Override
    public boolean submit(Command command) {
        return connections.access().shard().submit(command);
    }

    @Override
    public LoopReplies replies() {
        return connections.access().shard().replies();
    }

    @Override
    public MemoryLimit.Share memory() {
        return memory;
    }

    // Inbound

    void heard() {
        heardMs = connections.access().nowMs();
    }

    /**
     * Suspends packet processing until {@link #goOn}.
     *
     * @param bytes the request's estimated heap size, charged until then
     */
    void hold(long bytes) {
        isHeld = true;
        heldBytes = bytes;
        connections.requestBytesChanged(bytes);
    }

    void goOn() {
        releaseHold();
        reader.resume();
    }

    private void releaseHold() {
        long bytes = heldBytes;
        heldBytes = 0;
        connections.requestBytesChanged(-bytes);
        isHeld = false;
    }

    /** Counts an in-flight PUBLISH. Packet processing pauses while there are too many. */
    void publishing(long bytes) {
        publishes++;
        publishBytes += bytes;
        connections.requestBytesChanged(bytes);
        ConnectionLimits limits = connections.limits();
        isThrottled |=
                publishes >= limits.publishesMax() || publishBytes >= limits.publishBytesMax() || connections.isFull();
    }

    /** Called once the message is stored or rejected. */
    void published(long bytes) {
        publishes--;
        publishBytes -= bytes;
        connections.requestBytesChanged(-bytes);
        readAgain();
    }

    void readAgain() {
        ConnectionLimits limits = connections.limits();
        if (isThrottled
                && publishes <= limits.publishesMax() / 2
                && publishBytes <= limits.publishBytesMax() / 2
                && !connections.isFull()) {
            isThrottled = false;
            reader.resume();
        }
    }

    /** Returns whether packet processing is paused. */
    boolean isPaused() {
        return isHeld || isThrottled || (writer.hasTooManyUnreadReplies() && channel.isActive());
    }

    // Outbound

    @Override
    public boolean isReady() {
        return writer.isReady();
    }

    @Override
    public boolean publish(Delivery delivery, Publication message, int packetId, boolean isRepeated) {
        long nowMs = connections.access().nowMs();
        long secondsLeft = message.secondsLeft(nowMs);
        PublishEncoder packet = new PublishEncoder(delivery, message, packetId, isFive, secondsLeft);
        if (secondsLeft == 0 || packet.packetBytes() > packetBytesMax) {
            return false;
        }
        writer.publish(packet, message, isRepeated, nowMs);
        return true;
    }

    /**
     * Returns the reason string for an acknowledgement, or an empty string if the client wants none or the packet
     * would be too large.
     *
     * @param otherBytes the size of the reason codes after the first
     */
    String reason(String text, int otherBytes) {
        return wantsReasons ? lastReason(text, otherBytes) : "";
    }

    /**
     * Returns the reason string for CONNACK or DISCONNECT, which may carry one regardless of Request Problem
     * Information.
     */
    String lastReason(String text, int otherBytes) {
        String shortened = text.length() > REASON_CHARS_MAX ? text.substring(0, REASON_CHARS_MAX) : text;
        return (long) REPLY_BYTES_MAX + otherBytes + ByteBufUtil.utf8Bytes(shortened) <= packetBytesMax
                ? shortened
                : "";
    }

    @Override
    public void release(int packetId) {
        writer.write(Packets.reply(MqttMessageType.PUBREL, packetId, ReasonCode.SUCCESS, "", isFive));
    }

    void answer(MqttMessage packet) {
        writer.write(packet);
        writer.flush();
    }

    @Override
    public void flush() {
        writer.flush();
    }

    void writabilityChanged() {
        if (channel.isWritable()) {
            unreadSinceMs = Long.MAX_VALUE;
            writer.resume();
            if (session == null) {
                writer.flush();
            } else {
                session.pump();
            }
            if (reader.isPaused()) {
                later(0, reader::resume);
            } // Deferred, to avoid running inside a flush.

        } else {
            unreadSinceMs = connections.access().nowMs();
        }
    }

    // Closing

    /** Closes the connection if the client has timed out or stopped reading. */
    void sweep(boolean isPresence, boolean requestsWait) {
        long nowMs = connections.access().nowMs();
        if (isEnded) {
            return;
        }
        if (reader.isPaused() && channel.isWritable()) {
            heardMs = nowMs;
        } // Reading is paused, so its pings go unseen.
        if (session == null && nowMs - openedMs > connections.limits().connectMs()) {
            close();
        } else if (nowMs - heardMs > silenceMsMax) {
            end(ReasonCode.KEEP_ALIVE_TIMEOUT, "");
        } else if (nowMs - unreadSinceMs > connections.limits().stalledMs()) {
            close();
        } else if (session != null && !principal().isKnown()) {
            end(ReasonCode.NOT_AUTHORIZED, "not authenticated"); // Authentication has since been enabled, or the user was deleted.
        } else if (isLagging(nowMs - DeliveryMemory.LAG_MS_MAX)) {
            end(
                    ReasonCode.QUOTA_EXCEEDED,
                    connections.access().broker().memory().reportRejection(MemoryUse.DELIVERIES));
        } else {
            if (isPresence && session != null) {
                session.renewMemberships();
                presence.renew(session);
            }
            reader.sweep(nowMs, requestsWait);
        }
    }

    /** Under memory pressure, a client above its fair share first loses old QoS 0 messages and then its connection. */
    private boolean isLagging(long beforeMs) {
        DeliveryMemory deliveries = connections.sessions().memory();
        long unreadBytes = writer.heldBytes();
        long shareBytes = deliveries.fairShareBytes(connections.count());
        if (session == null || !deliveries.isTight() || unreadBytes + session.deliveryBytes() <= shareBytes) {
            return false;
        }
        long bytesBefore = session.deliveryBytes();
        boolean isBehind = session.shed(beforeMs) || unreadSinceMs < beforeMs || writer.isWritingSince(beforeMs);
        if (session.deliveryBytes() < bytesBefore) {
            connections
                    .complaints()
                    .warn(
                            "shed",
                            "Dropped QoS 0 messages for the slow MQTT client '" + id + "': " + MemoryBudget.SETTING
                                    + " is used up");
        }
        return isBehind && unreadBytes + session.deliveryBytes() > shareBytes;
    }

    @Override
    public void end(End why) {
        switch (why) {
            case TAKEN_OVER -> end(ReasonCode.SESSION_TAKEN_OVER, "");
            case TOO_SLOW -> end(ReasonCode.QUOTA_EXCEEDED, "too many messages are queued for this client");
        }
    }

    /** Closes the connection, first sending the reason code to an MQTT 5 client. */
    void end(int reason, String text) {
        if (isFive && !id.isEmpty()) {
            answer(Packets.disconnected(reason, lastReason(text, 0)));
        }
        close();
    }

    /**
     * Closes the connection after a rejection. Transient errors send no reason code, so that the client reconnects.
     */
    void end(RefusedException why) {
        switch (why.refusal().kind()) {
            case BUSY, UNAVAILABLE -> close();
            default -> end(ReasonCode.of(why.refusal()), why.detail());
        }
    }

    /** Rejects the CONNECT with the given CONNACK. */
    void refuse(MqttMessage why) {
        answer(why);
        close();
    }

    /** Discards the Will Message, for a normal disconnect. */
    void goesInPeace() {
        if (will != null) {
            will.discard();
            will = null;
        }
    }

    /** Releases the connection's resources and detaches it from its session. Idempotent. */
    void closed() {
        isEnded = true;
        connections.closed(this);
        presence.end();
        writer.close();
        reader.release();
        releaseHold();
        ownCharge.resize(0);
        aliasCharge.resize(0);
        Session ended = session;
        session = null;
        if (ended != null && will != null) {
            will.trigger(ended);
            will = null;
        }
        goesInPeace();
        if (ended != null) {
            connections.sessions().disconnected(ended, this);
        }
    }

    /**
     * Closes the connection without a reason code. Clients then reconnect, whereas some, such as mosquitto's, stop
     * permanently if given one.
     */
    @Override
    public void close() {
        if (channel.eventLoop().inEventLoop()) {
            isEnded = true;
            channel.close();
            closed();
        } else {
            channel.close();
        }
    }
}
