package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.ssl.SslHandler;
import io.ternmq.broker.account.Principal;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.mqtt.session.MqttDelivery;
import io.ternmq.mqtt.session.MqttSession;
import io.ternmq.mqtt.session.SessionConnection;
import io.ternmq.mqtt.tunnel.TunnelChannel;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.memory.Charge;
import io.ternmq.shard.memory.MemoryAccount;
import io.ternmq.shard.memory.MemoryBudget;
import io.ternmq.shard.memory.MemoryUse;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.concurrent.ScheduledExecutorService;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** An MQTT client's connection. Confined to the MQTT event loop, except for {@link #close}. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write or close surfaces as a closed connection.
final class MqttConnection implements SessionConnection {
    /**
     * The estimated heap size of an idle connection and its session. The next constant is the additional size for TLS.
     */
    static final int HEAP_BYTES = 4 * 1024;

    private static final int TLS_HEAP_BYTES = 16 * 1024;
    private static final int REASON_CHARS_MAX = 512;

    /**
     * The maximum size of a reply without its reason string: the fixed header, the packet id, the reason code, and the
     * length fields that a reason string needs.
     */
    private static final int REPLY_BYTES_MAX = 14;

    private final Channel channel;
    private final MqttConnections mqttConnections;
    private final HostAddress address;
    private final PacketReader reader;
    private final PacketWriter writer;
    private final MqttMembership mqttMembership;
    private final Charge ownCharge;
    private final Charge aliasCharge;
    private final long openedMs;
    private boolean isV5;
    private String id = "";
    private Principal login = Principal.UNAUTHENTICATED;
    private boolean wantsReasons = true;
    private boolean isEnded;
    private long packetBytesMax = Long.MAX_VALUE;
    private long keepAliveTimeoutMs = Long.MAX_VALUE;
    private long lastPacketMs;
    private long unreadSinceMs = Long.MAX_VALUE;
    private boolean isSuspended;
    private long heldBytes;
    private boolean isThrottled;
    private int publishes;
    private long publishBytes;
    private @Nullable MqttSession mqttSession;
    private @Nullable LastWill will;

    MqttConnection(Channel channel, MqttConnections mqttConnections, PacketReader reader) {
        MemoryAccount account = mqttConnections.pubSub().memory();
        this.reader = reader;
        this.writer = new PacketWriter(
                channel,
                mqttConnections.sessions().memory(),
                mqttConnections.sessions().cache());

        this.ownCharge = account.newCharge(MemoryUse.CONNECTIONS);
        this.aliasCharge = account.newCharge(MemoryUse.SUBSCRIPTIONS);
        this.channel = channel;
        this.mqttConnections = mqttConnections;
        this.address = HostAddress.of((InetSocketAddress) channel.remoteAddress());
        this.openedMs = mqttConnections.pubSub().nowMs();
        this.lastPacketMs = openedMs;
        this.mqttMembership = new MqttMembership(mqttConnections, this);
    }

    // Identity

    @Override
    public String id() {
        return id;
    }

    @Override
    public Principal principal() {
        return mqttConnections.pubSub().access().refresh(login);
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
    boolean isOpen() {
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

    MqttMembership presence() {
        return mqttMembership;
    }

    boolean isV5() {
        return isV5;
    }

    /**
     * Applies the protocol options from CONNECT.
     *
     * @param packetBytes the Maximum Packet Size
     * @param newWantsReasons the Request Problem Information flag
     */
    void setProtocolOptions(boolean newIsV5, long packetBytes, boolean newWantsReasons) {
        isV5 = newIsV5;
        packetBytesMax = packetBytes;
        wantsReasons = newWantsReasons;
    }

    /**
     * Records a successful login.
     *
     * @param timeoutMs the keep-alive timeout
     */
    void setAuthenticated(String clientId, Principal newLogin, long timeoutMs) {
        id = clientId;
        login = newLogin;
        keepAliveTimeoutMs = timeoutMs;
        charge();
    }

    void attach(LastWill newWill) {
        will = newWill;
    }

    /** Attaches the new or resumed session. */
    void attach(MqttSession newSession) {
        mqttSession = newSession;
        mqttMembership.renew(newSession);
    }

    /** Returns null until CONNECT has completed. */
    @Nullable
    MqttSession session() {
        return mqttSession;
    }

    /** Returns the verified client certificate from the TLS handshake, or null if there is none. */
    @Nullable
    X509Certificate certificate() {
        if (channel instanceof TunnelChannel tunnel) {
            return tunnel.certificate();
        }
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        try {
            return tls != null
                            && tls.engine().getSession().getPeerCertificates()[0] instanceof X509Certificate certificate
                    ? certificate
                    : null;
        } catch (SSLPeerUnverifiedException none) {
            return null;
        }
    }

    ScheduledExecutorService loop() {
        return channel.eventLoop();
    }

    void later(long delayMs, Runnable step) {
        mqttConnections.pubSub().later(delayMs, step);
    }

    // Inbound

    void markActive() {
        lastPacketMs = mqttConnections.pubSub().nowMs();
    }

    /**
     * Suspends packet processing until {@link #resume}.
     *
     * @param bytes the request's estimated heap size, which stays charged while processing is suspended
     */
    void suspend(long bytes) {
        isSuspended = true;
        heldBytes = bytes;
        mqttConnections.requestBytesChanged(bytes);
    }

    void resume() {
        releaseSuspension();
        reader.resume();
    }

    private void releaseSuspension() {
        long bytes = heldBytes;
        heldBytes = 0;
        mqttConnections.requestBytesChanged(-bytes);
        isSuspended = false;
    }

    /** Counts an in-flight PUBLISH. Packet processing pauses while there are too many. */
    void publishStarted(long bytes) {
        publishes++;
        publishBytes += bytes;
        mqttConnections.requestBytesChanged(bytes);
        MqttConnectionLimits limits = mqttConnections.limits();
        isThrottled |= publishes >= limits.publishesMax()
                || publishBytes >= limits.publishBytesMax()
                || mqttConnections.isFull();
    }

    /** Called once the message is stored or rejected. */
    void publishCompleted(long bytes) {
        publishes--;
        publishBytes -= bytes;
        mqttConnections.requestBytesChanged(-bytes);
        resumeIfUnthrottled();
    }

    void resumeIfUnthrottled() {
        MqttConnectionLimits limits = mqttConnections.limits();
        if (isThrottled
                && publishes <= limits.publishesMax() / 2
                && publishBytes <= limits.publishBytesMax() / 2
                && !mqttConnections.isFull()) {
            isThrottled = false;
            reader.resume();
        }
    }

    /** Returns whether packet processing is paused. */
    boolean isPaused() {
        return isSuspended || isThrottled || (writer.hasTooManyUnreadReplies() && channel.isActive());
    }

    // Outbound

    @Override
    public boolean isReady() {
        return writer.isReady();
    }

    @Override
    public boolean publish(MqttDelivery mqttDelivery, ApplicationMessage message, int packetId, boolean isDuplicate) {
        long nowMs = mqttConnections.pubSub().nowMs();
        long secondsLeft = message.secondsLeft(nowMs);
        PublishEncoder packet = new PublishEncoder(mqttDelivery, message, packetId, isV5, secondsLeft);
        if (secondsLeft == 0 || packet.packetBytes() > packetBytesMax) {
            return false;
        }
        writer.publish(packet, message, isDuplicate, nowMs);
        return true;
    }

    /**
     * Returns the reason string for an acknowledgement, or an empty string if the client wants none or the packet
     * would be too large.
     *
     * @param otherBytes the size of the additional reason codes, if the packet has more than one
     */
    String reason(String text, int otherBytes) {
        return wantsReasons ? connectionReason(text, otherBytes) : "";
    }

    /**
     * Returns the reason string for CONNACK or DISCONNECT, which may carry one regardless of Request Problem
     * Information.
     */
    String connectionReason(String text, int otherBytes) {
        String shortened = text.length() > REASON_CHARS_MAX ? text.substring(0, REASON_CHARS_MAX) : text;
        return (long) REPLY_BYTES_MAX + otherBytes + ByteBufUtil.utf8Bytes(shortened) <= packetBytesMax
                ? shortened
                : "";
    }

    @Override
    public void release(int packetId) {
        writer.write(Packets.reply(MqttMessageType.PUBREL, packetId, ReasonCode.SUCCESS, "", isV5));
    }

    void reply(MqttMessage packet) {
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
            if (mqttSession == null) {
                writer.flush();
            } else {
                mqttSession.pump();
            }
            if (reader.isPaused()) {
                later(0, reader::resume);
            } // Deferred, to avoid running inside a flush.

        } else {
            unreadSinceMs = mqttConnections.pubSub().nowMs();
        }
    }

    // Closing

    /** Closes the connection if the client has timed out or stopped reading. */
    void sweep(boolean renewsMembership, boolean requestsWait) {
        long nowMs = mqttConnections.pubSub().nowMs();
        if (isEnded) {
            return;
        }
        if (reader.isPaused() && channel.isWritable()) {
            lastPacketMs = nowMs;
        } // The server has paused reading and cannot see the client's pings, so the keep-alive timeout must not run.
        if (mqttSession == null && nowMs - openedMs > mqttConnections.limits().connectMs()) {
            close();
        } else if (nowMs - lastPacketMs > keepAliveTimeoutMs) {
            end(ReasonCode.KEEP_ALIVE_TIMEOUT, "");
        } else if (nowMs - unreadSinceMs > mqttConnections.limits().stalledMs()) {
            close();
        } else if (mqttSession != null && !principal().isAuthenticated()) {
            end(
                    ReasonCode.NOT_AUTHORIZED,
                    "not authenticated"); // Authentication has since been enabled, or the user was deleted.
        } else if (isLagging(nowMs - DeliveryMemory.LAG_MS_MAX)) {
            end(ReasonCode.QUOTA_EXCEEDED, mqttConnections.pubSub().memory().reportRejection(MemoryUse.DELIVERIES));
        } else {
            if (renewsMembership && mqttSession != null) {
                mqttSession.renewMemberships();
                mqttMembership.renew(mqttSession);
            }
            reader.sweep(nowMs, requestsWait);
        }
    }

    /**
     * Returns whether the client must be disconnected for lagging. Under memory pressure, a client that holds more
     * than its fair share first has its old QoS 0 messages dropped. It counts as lagging if it is still behind and
     * above its share after that.
     */
    private boolean isLagging(long beforeMs) {
        DeliveryMemory deliveries = mqttConnections.sessions().memory();
        long unreadBytes = writer.heldBytes();
        long shareBytes = deliveries.fairShareBytes(mqttConnections.count());
        if (mqttSession == null || !deliveries.isTight() || unreadBytes + mqttSession.deliveryBytes() <= shareBytes) {
            return false;
        }
        long bytesBefore = mqttSession.deliveryBytes();
        boolean isBehind = mqttSession.shed(beforeMs) || unreadSinceMs < beforeMs || writer.isWritingSince(beforeMs);
        if (mqttSession.deliveryBytes() < bytesBefore) {
            mqttConnections
                    .warnings()
                    .warn(
                            "shed",
                            "Dropped QoS 0 messages for the slow MQTT client '" + id + "': " + MemoryBudget.SETTING
                                    + " is used up");
        }
        return isBehind && unreadBytes + mqttSession.deliveryBytes() > shareBytes;
    }

    @Override
    public void end(CloseReason cause) {
        switch (cause) {
            case TAKEN_OVER -> end(ReasonCode.SESSION_TAKEN_OVER, "");
            case TOO_SLOW -> end(ReasonCode.QUOTA_EXCEEDED, "too many messages are queued for this client");
        }
    }

    /** Closes the connection, first sending the reason code to an MQTT 5 client. */
    void end(int reason, String text) {
        if (isV5 && !id.isEmpty()) {
            reply(Packets.disconnect(reason, connectionReason(text, 0)));
        }
        close();
    }

    /**
     * Closes the connection after a rejection. Transient errors send no reason code, so that the client reconnects.
     */
    void end(RejectedException cause) {
        switch (cause.errorCode().kind()) {
            case BUSY, UNAVAILABLE -> close();
            default -> end(ReasonCode.of(cause.errorCode()), cause.detail());
        }
    }

    /** Rejects the CONNECT with the given CONNACK. */
    void reject(MqttMessage cause) {
        reply(cause);
        close();
    }

    /** Discards the Will Message, for a normal disconnect. */
    void discardWill() {
        if (will != null) {
            will.discard();
            will = null;
        }
    }

    /** Releases the connection's resources and detaches it from its session. Idempotent. */
    void closed() {
        isEnded = true;
        mqttConnections.closed(this);
        mqttMembership.end();
        writer.close();
        reader.release();
        releaseSuspension();
        ownCharge.resize(0);
        aliasCharge.resize(0);
        MqttSession ended = mqttSession;
        mqttSession = null;
        if (ended != null && will != null) {
            will.trigger(ended);
            will = null;
        }
        discardWill();
        if (ended != null) {
            mqttConnections.sessions().disconnected(ended, this);
        }
    }

    /**
     * Closes the connection without a reason code, so that the client reconnects. Some clients, such as mosquitto's,
     * stop permanently if they get a reason code.
     */
    void close() {
        if (channel.eventLoop().inEventLoop()) {
            isEnded = true;
            channel.close();
            closed();
        } else {
            channel.close();
        }
    }
}
