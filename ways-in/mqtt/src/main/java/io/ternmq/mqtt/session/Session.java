package io.ternmq.mqtt.session;

import io.ternmq.broker.account.Principal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The state of one client id. A persistent session that is offline holds as little as possible. Event loop only. */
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
     * @param owner the {@linkplain Principal#identity() identity} of its user; empty without a login
     * @param expiryS for how many seconds it outlives its connection
     * @param backlog its queue; null unless it is persistent
     */
    Session(SessionContext context, String clientId, String owner, long expiryS, @Nullable Backlog backlog) {
        this.context = context;
        this.clientId = clientId;
        this.owner = owner.intern(); // a fleet of devices often shares one user
        this.expiryS = expiryS;
        this.backlog = backlog;
    }

    /** @return the client id */
    public String clientId() {
        return clientId;
    }

    /** @return whether it is persistent: it outlives its connection and a restart of the server */
    public boolean isKept() {
        return backlog != null;
    }

    String owner() {
        return owner;
    }

    /** A session without an owner, or with a bare name from an earlier version, is bound to the user that resumes it. */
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

    /** @return whether its client is connected by that connection */
    public boolean isOf(Peer connection) {
        return peer() == connection;
    }

    /** Its client connects: until that is stored, the session does not end. */
    void arrives() {
        arriving++;
    }

    /** The client is connected, or could not be. */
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

    /** The client wants it to be kept for so many seconds. */
    void expireAfter(long newExpiryS) {
        expiryS = newExpiryS;
    }

    boolean isOver(long nowMs) {
        return outbox == null && arriving == 0 && nowMs >= endsMs;
    }

    /** @return for how many seconds it outlives its connection */
    public long expiryS() {
        return expiryS;
    }

    /** @return the connected client or, while it is offline, the owner; with today's rights */
    Principal principal() {
        return outbox == null
                ? context.access().broker().authorizer().restore(owner)
                : outbox.peer().principal();
    }

    /** @return its subscriptions, by filter */
    Map<String, Subscriber> subscribers() {
        return subscribers;
    }

    /** @return whether it has a subscription that is not shared */
    public boolean hasPlainSubscription() {
        return subscribers.values().stream().anyMatch(subscriber -> !subscriber.isShared());
    }

    /** @return whether it has any subscription */
    public boolean hasSubscription() {
        return !subscribers.isEmpty();
    }

    /** A connected client consumes from a shared subscription's group; while it is offline the other members get all. */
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

    /** @return the packet ids of stored QoS 2 messages that the client has not released; not to be changed */
    Set<Integer> received() {
        return received;
    }

    void addReceived(int packetId) {
        received = received.isEmpty() ? new HashSet<>() : received;
        received.add(packetId);
    }

    /** @return whether the packet id was known */
    boolean removeReceived(int packetId) {
        boolean isKnown = !received.isEmpty() && received.remove(packetId);
        received = received.isEmpty() ? Set.of() : received;
        return isKnown;
    }

    /** @return the heap estimate of the packet ids and offsets that it tracks one by one */
    long trackedBytes() {
        return (long) PACKET_ID_HEAP_BYTES * received.size() + (backlog == null ? 0 : backlog.flightBytes());
    }

    /** @return the client's QoS 2 messages that are being stored */
    UnderWay storing() {
        if (storing == null) {
            storing = new UnderWay();
        }
        return storing;
    }

    /** Queues a message that is not in the session's queue. */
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

    /** A message is in the session's queue now. */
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

    /** @return the bytes charged for its queued and unacknowledged deliveries */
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

    /** The client has finished with a message, or rejects it. */
    public void acknowledged(int packetId) {
        if (outbox != null) {
            outbox.acknowledged(packetId);
        }
    }

    /** The client has received a message (QoS 2). @return false when there is none of that packet id */
    public boolean received(int packetId) {
        return outbox != null && outbox.received(packetId);
    }

    /** The client has finished with a message that it had received. */
    public void completed(int packetId) {
        if (outbox != null) {
            outbox.completed(packetId);
        }
    }
}
