package io.ternmq.mqtt.session;

import io.ternmq.broker.account.Principal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The session state of one client id. An offline persistent session holds as little memory as possible. Event loop
 * only.
 */
public final class Session {
    private static final long SECOND_MS = 1_000;
    private static final int PACKET_ID_HEAP_BYTES = 56;

    private final SessionContext context;
    private final String clientId;
    private final @Nullable Backlog backlog;
    private final Map<String, Subscriber> subscribers = new LinkedHashMap<>(2);
    private Set<Integer> received = Set.of();
    private @Nullable UnderWay storing;
    private Map<String, Share> shares = Map.of();
    private @Nullable Outbox outbox;
    private @Nullable PendingWill will;
    private String owner;
    private long expiryS;
    private long endsMs;
    private int arriving;

    /**
     * Creates the session.
     *
     * @param owner the {@linkplain Principal#identity() identity} of its user; empty without a login
     * @param expiryS the Session Expiry Interval in seconds
     * @param backlog its queue; null unless the session is persistent
     */
    Session(SessionContext context, String clientId, String owner, long expiryS, @Nullable Backlog backlog) {
        this.context = context;
        this.clientId = clientId;
        this.owner = owner.intern(); // A fleet of devices often shares one user.
        this.expiryS = expiryS;
        this.backlog = backlog;
    }

    public String clientId() {
        return clientId;
    }

    /** Returns whether the session survives disconnects and server restarts. */
    public boolean isKept() {
        return backlog != null;
    }

    String owner() {
        return owner;
    }

    /**
     * Binds the session to the user that resumes it, if it had no owner or only a bare name from an earlier version.
     */
    void bindTo(Principal user) {
        if (!user.identity().isEmpty()) {
            owner = user.identity().intern();
        }
    }

    @Nullable
    Backlog backlog() {
        return backlog;
    }

    @Nullable
    Peer peer() {
        return outbox == null ? null : outbox.peer();
    }

    /** Returns whether this is the session's current connection. */
    public boolean isOf(Peer connection) {
        return peer() == connection;
    }

    /** Prevents the session from expiring while a CONNECT is being stored. */
    void arrives() {
        arriving++;
    }

    /** Called once the CONNECT has succeeded or failed. */
    void arrived() {
        arriving--;
    }

    void connected(Peer peer, long newExpiryS, int inFlightMax) {
        closeOutbox();
        Outbox opened = new Outbox(context, peer, inFlightMax, backlog);
        outbox = opened;
        expiryS = newExpiryS;
        if (backlog != null) {
            backlog.connected(opened);
        }
        subscribers.values().forEach(this::share);
    }

    void disconnected(long nowMs) {
        endsMs = nowMs + SECOND_MS * expiryS;
        closeOutbox();
    }

    private void closeOutbox() {
        Outbox closed = outbox;
        outbox = null;
        Map<String, Share> ended = shares;
        shares = Map.of();
        ended.values().forEach(Share::end);
        if (backlog != null && closed != null) {
            backlog.disconnected();
        }
        if (closed != null) {
            closed.close();
        }
    }

    void end() {
        if (backlog != null) {
            backlog.end();
        }
        closeOutbox();
        if (will != null) {
            will.publish();
            will = null;
        }
    }

    /** Keeps a delayed will until the client resumes the session, or the session ends. */
    public void delay(PendingWill newWill) {
        discardWill();
        will = newWill;
    }

    void discardWill() {
        if (will != null) {
            will.discard();
            will = null;
        }
    }

    /** Sets the Session Expiry Interval in seconds. */
    void expireAfter(long newExpiryS) {
        expiryS = newExpiryS;
    }

    boolean isOver(long nowMs) {
        return outbox == null && arriving == 0 && nowMs >= endsMs;
    }

    public long expiryS() {
        return expiryS;
    }

    /** Returns the connected client or, while it is offline, the owner, with current permissions. */
    Principal principal() {
        return outbox == null
                ? context.access().broker().authorizer().restore(owner)
                : outbox.peer().principal();
    }

    /** Returns the subscriptions by filter. */
    Map<String, Subscriber> subscribers() {
        return subscribers;
    }

    /** Returns whether it has a non-shared subscription. */
    public boolean hasPlainSubscription() {
        return subscribers.values().stream().anyMatch(subscriber -> !subscriber.isShared());
    }

    public boolean hasSubscription() {
        return !subscribers.isEmpty();
    }

    /**
     * Joins a shared subscription's group while the client is connected. When it is offline, the other members get all
     * messages.
     */
    void share(Subscriber subscriber) {
        unshare(subscriber.options().filter());
        if (subscriber.isShared() && outbox != null) {
            Share share = new Share(context, this, outbox.peer(), subscriber.options());
            shares = shares.isEmpty() ? new HashMap<>() : shares;
            shares.put(subscriber.options().filter(), share);
            share.begin();
        }
    }

    void unshare(String filter) {
        Share before = shares.isEmpty() ? null : shares.remove(filter);
        if (before != null) {
            before.end();
        }
    }

    /** Renews its membership in the groups of its shared subscriptions. */
    public void renewMemberships() {
        shares.values().forEach(Share::renewMembership);
    }

    SessionRows.Row row(long rowExpiryS) {
        List<SessionRows.Options> options =
                subscribers.values().stream().map(Subscriber::options).toList();
        return new SessionRows.Row(rowExpiryS, owner, backlog == null ? "" : backlog.topic(), options);
    }

    /** Returns the packet ids of stored QoS 2 messages that await PUBREL. The set must not be modified. */
    Set<Integer> received() {
        return received;
    }

    void addReceived(int packetId) {
        received = received.isEmpty() ? new HashSet<>() : received;
        received.add(packetId);
    }

    /** Returns whether the packet id was present. */
    boolean removeReceived(int packetId) {
        boolean isKnown = !received.isEmpty() && received.remove(packetId);
        received = received.isEmpty() ? Set.of() : received;
        return isKnown;
    }

    /** Returns the estimated heap size of the individually tracked packet ids and offsets. */
    long trackedBytes() {
        return (long) PACKET_ID_HEAP_BYTES * received.size() + (backlog == null ? 0 : backlog.flightBytes());
    }

    /** Returns the client's QoS 2 messages that are being stored. */
    UnderWay storing() {
        if (storing == null) {
            storing = new UnderWay();
        }
        return storing;
    }

    /** Queues an in-memory delivery, bypassing the session's queue. */
    void deliver(Delivery delivery, long nowMs) {
        Outbox to = outbox;
        if (to == null) {
            delivery.settle(false);
        } else if (!to.add(delivery, nowMs)) {
            boolean isDropped = delivery.qos() == 0;
            delivery.settle(isDropped);
            if (!isDropped) {
                to.peer().end(Peer.End.TOO_SLOW);
            }
        }
    }

    /** Called once a delivery has been appended to the session's queue. */
    void stored(Delivery delivery) {
        if (backlog != null) {
            backlog.stored(delivery);
        }
    }

    /** Sends as much as the client accepts. */
    public void pump() {
        if (outbox != null) {
            outbox.pump();
        }
    }

    /** Returns the bytes charged for queued and unacknowledged deliveries. */
    public long deliveryBytes() {
        return outbox == null ? 0 : outbox.chargedBytes();
    }

    /**
     * Drops QoS 0 messages that were queued before that time.
     *
     * @return whether other messages from before that time remain queued or unacknowledged
     */
    public boolean shed(long beforeMs) {
        return outbox != null && outbox.shed(beforeMs);
    }

    /** Handles a PUBACK, or a PUBREC with an error code. */
    public void acknowledged(int packetId) {
        if (outbox != null) {
            outbox.acknowledged(packetId);
        }
    }

    /** Handles a PUBREC. Returns false if the packet id is not in flight. */
    public boolean received(int packetId) {
        return outbox != null && outbox.received(packetId);
    }

    /** Handles a PUBCOMP. */
    public void completed(int packetId) {
        if (outbox != null) {
            outbox.completed(packetId);
        }
    }
}
