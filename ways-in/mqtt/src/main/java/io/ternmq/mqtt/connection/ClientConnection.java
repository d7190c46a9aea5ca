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

/** A client's connection, from its first packet on. In MQTT's event loop, but for what {@link Connection} promises. */
@SuppressWarnings("FutureReturnValueIgnored") // a write or close that fails shows as the end of the connection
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

    // ---- who it is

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

    /** It stays open after the client has closed it, until the packets that came before are handled. */
    @Override
    public boolean isOpen() {
        return !isEnded;
    }

    @Override
    public boolean isDraining() {
        return !isEnded && reader.isInputClosed();
    }

    /** Charges the connection itself; again once it is known whether it uses TLS, and under which client id. */
    void charge() {
        ownCharge.resize(HEAP_BYTES
                + (long) Character.BYTES * id.length()
                + (channel.pipeline().get(SslHandler.class) == null ? 0 : TLS_HEAP_BYTES));
    }

    /** @return holds the memory of its topic aliases until it ends */
    Charge aliasCharge() {
        return aliasCharge;
    }

    Presence presence() {
        return presence;
    }

    /** Nothing to tell: what such a client gets is not shared out by queues. */
    @Override
    public void membersChanged(String group) {}

    boolean isFive() {
        return isFive;
    }

    /**
     * What the client's CONNECT says about the packets that it accepts.
     *
     * @param packetBytes its Maximum Packet Size
     * @param newWantsReasons its Request Problem Information
     */
    void speaks(boolean newIsFive, long packetBytes, boolean newWantsReasons) {
        isFive = newIsFive;
        packetBytesMax = packetBytes;
        wantsReasons = newWantsReasons;
    }

    /**
     * The client has logged in.
     *
     * @param silenceMs how long it may be silent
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

    /** Its session has begun, or is resumed. */
    void has(Session newSession) {
        session = newSession;
        presence.renew(newSession);
    }

    /** @return null until it is connected */
    @Nullable
    Session session() {
        return session;
    }

    /** @return what the client has shown in the handshake, and an authority of the server's has issued; null for none */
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

    // ---- the way to the shard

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

    // ---- what comes

    void heard() {
        heardMs = connections.access().nowMs();
    }

    /**
     * Later packets wait until {@link #goOn}.
     *
     * @param bytes the heap estimate of the request, charged until then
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

    /** A message is being stored: later packets wait while there are too many. */
    void publishing(long bytes) {
        publishes++;
        publishBytes += bytes;
        connections.requestBytesChanged(bytes);
        ConnectionLimits limits = connections.limits();
        isThrottled |=
                publishes >= limits.publishesMax() || publishBytes >= limits.publishBytesMax() || connections.isFull();
    }

    /** The message is stored, or was rejected. */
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

    /** @return whether its next packet has to wait */
    boolean isPaused() {
        return isHeld || isThrottled || (writer.hasTooManyUnreadReplies() && channel.isActive());
    }

    // ---- what goes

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
     * Fits a reason string into an acknowledgement.
     *
     * @param otherBytes of reason codes beyond the first
     * @return empty where the client wants none, or the packet would exceed its maximum
     */
    String reason(String text, int otherBytes) {
        return wantsReasons ? lastReason(text, otherBytes) : "";
    }

    /** The same for CONNACK and DISCONNECT, which may have one whatever the client asked for. */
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
            } // not from inside a flush

        } else {
            unreadSinceMs = connections.access().nowMs();
        }
    }

    // ---- how it ends

    /** Ends connections of clients that are silent, or leave unread what they are sent. */
    void sweep(boolean isPresence, boolean requestsWait) {
        long nowMs = connections.access().nowMs();
        if (isEnded) {
            return;
        }
        if (reader.isPaused() && channel.isWritable()) {
            heardMs = nowMs;
        } // its pings are not being read
        if (session == null && nowMs - openedMs > connections.limits().connectMs()) {
            close();
        } else if (nowMs - heardMs > silenceMsMax) {
            end(ReasonCode.KEEP_ALIVE_TIMEOUT, "");
        } else if (nowMs - unreadSinceMs > connections.limits().stalledMs()) {
            close();
        } else if (session != null && !principal().isKnown()) {
            end(ReasonCode.NOT_AUTHORIZED, "no login"); // there are users now, or this one has gone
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

    /** While memory is tight, a client that holds more than its share loses old QoS 0 messages, and then its connection. */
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
            case TOO_SLOW -> end(ReasonCode.QUOTA_EXCEEDED, "too many messages wait for this client");
        }
    }

    /** Ends the connection; an MQTT 5 client gets the reason code, if it still reads. */
    void end(int reason, String text) {
        if (isFive && !id.isEmpty()) {
            answer(Packets.disconnected(reason, lastReason(text, 0)));
        }
        close();
    }

    /** The client cannot go on, since something was refused; what may pass a moment later it is to try again. */
    void end(RefusedException why) {
        switch (why.refusal().kind()) {
            case BUSY, UNAVAILABLE -> close();
            default -> end(ReasonCode.of(why.refusal()), why.detail());
        }
    }

    /** Rejects the CONNECT with that CONNACK. */
    void refuse(MqttMessage why) {
        answer(why);
        close();
    }

    /** The connection ends as it should, so its will is not published. */
    void goesInPeace() {
        if (will != null) {
            will.discard();
            will = null;
        }
    }

    /** Releases what the connection holds, and leaves its session; called once or more. */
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

    /** Ends the connection without a reason: clients connect again then, while some that are told one, as mosquitto's, go for good. */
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
