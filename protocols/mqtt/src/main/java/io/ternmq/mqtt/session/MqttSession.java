package io.ternmq.mqtt.session;

import io.ternmq.protocol.access.Principal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The session state of one client id. An offline persistent session holds as little memory as possible. Event loop
 * only.
 */
public final class MqttSession {
    private static final long SECOND_MS = 1_000;
    private static final int PACKET_ID_HEAP_BYTES = 56;

    private final SessionContext context;
    private final String clientId;
    private final @Nullable SessionQueue queue;
    private final Map<String, Subscriber> subscribers = new LinkedHashMap<>(2);
    private Map<Integer, Integer> received = Map.of();
    private @Nullable PendingPublishes pendingPublishes;
    private Map<String, SharedSubscriptionMember> sharedMembers = Map.of();
    private @Nullable Outbox outbox;
    private String owner;
    private long expiryS;
    private long expiresMs;
    private int pendingConnects;
    private int pendingRequests;

    /**
     * @param owner the {@linkplain Principal#identity() identity} of its user; empty without a login
     * @param expiryS the Session Expiry Interval in seconds
     * @param sessionQueue its queue; null unless the session is persistent
     */
    MqttSession(
            SessionContext context, String clientId, String owner, long expiryS, @Nullable SessionQueue sessionQueue) {
        this.context = context;
        this.clientId = clientId;
        this.owner = owner.intern(); // Intern the string to save memory, because many devices often share one user.
        this.expiryS = expiryS;
        this.queue = sessionQueue;
    }

    public String clientId() {
        return clientId;
    }

    /** Returns whether the session survives disconnects and server restarts. */
    public boolean isPersistent() {
        return queue != null;
    }

    String owner() {
        return owner;
    }

    /**
     * Makes the user that resumes the session its owner. This matters if the session had no owner, or if an earlier
     * version stored only the owner's name instead of the full identity.
     */
    void bindTo(Principal user) {
        if (!user.identity().isEmpty()) {
            owner = user.identity().intern();
        }
    }

    @Nullable
    SessionQueue queue() {
        return queue;
    }

    @Nullable
    SessionConnection connection() {
        return outbox == null ? null : outbox.peer();
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public boolean isAttachedTo(SessionConnection connection) {
        return connection() == connection;
    }

    /** Prevents the session from expiring while a CONNECT is being stored. */
    void beginConnect() {
        pendingConnects++;
    }

    void endConnect() {
        pendingConnects--;
    }

    /** Prevents the session from being moved to disk (parked) while something is being stored for it. */
    void beginRequest() {
        pendingRequests++;
    }

    void endRequest() {
        pendingRequests--;
    }

    /** Returns whether the client is offline, nothing is being stored for it, and no QoS 2 message awaits its PUBREL. */
    boolean isIdle() {
        return outbox == null
                && pendingConnects == 0
                && pendingRequests == 0
                && received.isEmpty()
                && (pendingPublishes == null || pendingPublishes.isEmpty());
    }

    /** Returns a test for whether the session still has the connection that it has now. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    BooleanSupplier keepsConnection() {
        SessionConnection current = connection();
        return () -> current != null && connection() == current;
    }

    void connected(SessionConnection connection, long newExpiryS, int inFlightMax) {
        closeOutbox();
        Outbox opened = new Outbox(context, connection, inFlightMax, queue);
        outbox = opened;
        expiryS = newExpiryS;
        if (queue != null) {
            queue.connected(opened);
        }
        subscribers.values().forEach(this::joinShared);
    }

    void disconnected(long nowMs) {
        expireAt(nowMs + SECOND_MS * expiryS);
        closeOutbox();
    }

    void expireAt(long newExpiresMs) {
        expiresMs = newExpiresMs;
        if (queue != null) {
            queue.expireAt(newExpiresMs);
        }
    }

    private void closeOutbox() {
        Outbox closed = outbox;
        outbox = null;
        Map<String, SharedSubscriptionMember> ended = sharedMembers;
        sharedMembers = Map.of();
        ended.values().forEach(SharedSubscriptionMember::end);
        if (queue != null && closed != null) {
            queue.disconnected();
        }
        if (closed != null) {
            closed.close();
        }
    }

    void end() {
        if (queue != null) {
            queue.end();
        }
        closeOutbox();
    }

    void expireAfter(long newExpiryS) {
        expiryS = newExpiryS;
    }

    boolean isExpired(long nowMs) {
        return outbox == null && pendingConnects == 0 && nowMs >= expiresMs;
    }

    /** Returns when the session ends if its client stays offline, in epoch milliseconds. */
    long expiresMs() {
        return expiresMs;
    }

    /** Returns {@link Long#MAX_VALUE} while the client is connected or connecting. */
    long offlineSinceMs() {
        return outbox == null && pendingConnects == 0 ? offlineSinceMs(expiresMs, expiryS) : Long.MAX_VALUE;
    }

    /** The expiry interval begins when a connection ends, or at the first start after a crash. */
    static long offlineSinceMs(long expiresMs, long expiryS) {
        return expiresMs - SECOND_MS * expiryS;
    }

    public long expiryS() {
        return expiryS;
    }

    /**
     * Returns the current permissions of the session's owner, which decide what is queued. They outlast the login of a
     * connection, so they do not permit sending anything.
     */
    Principal user() {
        Principal connected =
                outbox == null ? Principal.UNAUTHENTICATED : outbox.peer().principal();
        return connected.isAuthenticated()
                ? connected
                : context.pubSub().access().restore(owner); // which is slower
    }

    void reportDropped(long count, DroppedMessages.Cause cause) {
        if (outbox != null) {
            outbox.reportDropped(count, cause);
        } else if (queue != null) {
            queue.reportDropped(count, cause);
        }
    }

    /** Returns the subscriptions by filter. */
    Map<String, Subscriber> subscribers() {
        return subscribers;
    }

    public boolean hasPlainSubscription() {
        return subscribers.values().stream().anyMatch(subscriber -> !subscriber.isShared());
    }

    /** Returns the subscriptions to {@code $SYS} topics. The connection delivers those messages itself. */
    public List<SubscriptionRequest> systemSubscriptions() {
        return subscribers.values().stream()
                .map(Subscriber::options)
                .filter(each -> each.filter().startsWith("$SYS"))
                .map(each -> new SubscriptionRequest(
                        each.filter(),
                        each.qos(),
                        each.isNoLocal(),
                        each.isRetainAsPublished(),
                        SubscriptionRequest.RetainHandling.NEVER,
                        each.identifier()))
                .toList();
    }

    public boolean hasSubscription() {
        return !subscribers.isEmpty();
    }

    /**
     * Joins the group of a shared subscription if the client is connected. While the client is offline, the other
     * members get all messages.
     */
    void joinShared(Subscriber subscriber) {
        leaveShared(subscriber.options().filter());
        if (subscriber.isShared() && outbox != null) {
            SharedSubscriptionMember member = new SharedSubscriptionMember(
                    context, this, outbox.peer(), subscriber.options(), outbox.inFlightMax());
            sharedMembers = sharedMembers.isEmpty() ? new HashMap<>() : sharedMembers;
            sharedMembers.put(subscriber.options().filter(), member);
            member.begin();
        }
    }

    void leaveShared(String filter) {
        SharedSubscriptionMember before = sharedMembers.isEmpty() ? null : sharedMembers.remove(filter);
        if (before != null) {
            before.end();
        }
    }

    public void renewMemberships() {
        sharedMembers.values().forEach(SharedSubscriptionMember::renewMembership);
    }

    StoredSession row(long rowExpiryS) {
        List<SubscriptionOptions> options =
                subscribers.values().stream().map(Subscriber::options).toList();
        return new StoredSession(rowExpiryS, owner, queue == null ? "" : queue.topic(), options);
    }

    /**
     * Returns the packet ids of the stored QoS 2 messages that await PUBREL, each mapped to the shard that stores the
     * message. The map must not be modified.
     */
    Map<Integer, Integer> received() {
        return received;
    }

    void addReceived(int packetId, int shard) {
        received = received.isEmpty() ? new HashMap<>() : received;
        received.put(packetId, shard);
    }

    /** Returns whether the packet id was present. */
    boolean removeReceived(int packetId) {
        boolean isKnown = !received.isEmpty() && received.remove(packetId) != null;
        received = received.isEmpty() ? Map.of() : received;
        return isKnown;
    }

    void removeReceivedIn(int shard) {
        if (!received.isEmpty()) {
            received.values().removeIf(each -> each == shard);
        }
    }

    /** Returns the estimated heap size of the session's QoS 2 packet ids and acknowledgement state. */
    long trackedBytes() {
        return (long) PACKET_ID_HEAP_BYTES * received.size() + (queue == null ? 0 : queue.inFlightStateBytes());
    }

    /** Returns the client's QoS 2 messages that are being stored. */
    PendingPublishes pendingPublishes() {
        if (pendingPublishes == null) {
            pendingPublishes = new PendingPublishes();
        }
        return pendingPublishes;
    }

    /** Queues an in-memory delivery, bypassing the session's queue. */
    void deliver(MqttDelivery delivery, long nowMs) {
        Outbox to = outbox;
        if (to == null) {
            delivery.settle(false);
        } else if (!to.add(delivery, nowMs)) {
            boolean isDropped = delivery.qos() == 0;
            delivery.settle(isDropped);
            if (!isDropped) {
                to.peer().end(SessionConnection.CloseReason.TOO_SLOW);
            }
        }
    }

    /** Called once a delivery has been appended to the session's queue. */
    void stored(MqttDelivery delivery) {
        if (queue != null) {
            queue.stored(delivery);
        }
    }

    long droppedCount() {
        if (queue != null) {
            return queue.droppedCount();
        }
        return outbox == null ? 0 : outbox.droppedCount();
    }

    boolean hasWaiting() {
        return outbox != null && outbox.hasWaiting();
    }

    public void pump() {
        if (outbox != null) {
            outbox.pump();
        }
    }

    public long deliveryBytes() {
        return outbox == null ? 0 : outbox.chargedBytes();
    }

    /**
     * Drops the QoS 0 messages that were queued before the given time.
     *
     * @return whether other messages from before that time remain queued or unacknowledged
     */
    public boolean shed(long beforeMs) {
        return outbox != null && outbox.shed(beforeMs);
    }

    /** Drops the QoS 0 messages of a client that has stopped reading, until it reads again. */
    public void dropUntilRead() {
        if (outbox != null) {
            outbox.dropUntilRead();
        }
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
