package io.ternmq.mqtt.session;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.memory.ApplicationMessageCache;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.mqtt.message.TailDecoder;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.Owners;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.limit.SharedLimit;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.HomeRows;
import io.ternmq.pubsub.LogTailers;
import io.ternmq.pubsub.LoggingCallback;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.RetainedRef;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The registry of all MQTT sessions, connected and offline. Confined to the MQTT event loop. */
public final class MqttSessions {
    private static final Logger LOG = LoggerFactory.getLogger(MqttSessions.class);
    private static final String QUEUE_PREFIX = "TERN_MQTT_SESSION_";
    private static final int HEX = 16;

    /**
     * Limits how many sessions one sweep ends. Ending a session takes one shard command, and after a restart all
     * sessions expire in the same second.
     */
    private static final int ENDED_PER_SWEEP_MAX = 1_000;

    private static final long WAIT_FOR_DRAIN_MS = 5;

    /**
     * The estimated heap size of an offline persistent session, excluding its subscriptions and its entries in the
     * state store.
     */
    private static final int SESSION_HEAP_BYTES = 500;

    /**
     * The estimated heap size of a session's queue plus its progress entry. Once they are stored, the shard charges
     * this memory itself.
     */
    private static final int QUEUE_HEAP_BYTES = 1_000;

    private final PubSub pubSub;
    private final SessionLimits limits;
    private final MqttSessionStore rows;
    private final SessionContext context;
    private final SessionGauges gauges;
    private final NavigableMap<String, MqttSession> sessions = new TreeMap<>();
    private final Subscriptions subscriptions;
    private final LogTailers<ApplicationMessage> tailers;
    private final RetainedMessages retained;
    private final FleetSettings fleet;
    private final RetainRequests retainRequests;
    private final Receipts receipts;
    private final ParkedSessions parked;
    private final SessionParking parking;
    private final QueueRetention retention;
    private final AbandonedShares abandoned;
    private final ShareHolds shareHolds;
    private final Owners sessionOwners = new Owners();
    private final Owners retainedOwners = new Owners();
    private final Charge persistentCharge;
    private final Charge trackedByPersistent;
    private final Charge trackedByOthers;
    private int persistentCount;
    private long expiredCount;

    private long lastQueue;

    /** Recovers the persistent sessions and retained messages from the log. */
    public MqttSessions(
            PubSub pubSub, Messaging messaging, SessionLimits limits, FleetSettings fleet, ParkedSummary onDisk) {
        this.pubSub = pubSub;
        this.fleet = fleet;
        this.limits = limits;
        this.rows = new MqttSessionStore(pubSub.state());
        MemoryAccount account = pubSub.memory();
        DeliveryMemory memory = new DeliveryMemory(account);
        AtomicBatch upgrade = pubSub.state().newBatch();
        var warnings = new RateLimitedLog(LOG, pubSub::nowMs);
        this.context = new SessionContext(
                pubSub,
                messaging,
                limits,
                rows,
                memory,
                new ApplicationMessageCache(pubSub, memory, limits.memoryBytesMax()),
                new TopicIds(pubSub.topics(), pubSub.mapping(), rows.legacyTopicIdMax(pubSub.topics(), upgrade)),
                new DroppedMessages(warnings, account.limits(), pubSub.discards()),
                warnings);
        store(upgrade, new LoggingCallback<>("the legacy topic id"));
        this.gauges = new SessionGauges(account.limits(), limits);
        this.subscriptions = new Subscriptions(account);
        this.retained = new RetainedMessages(context);
        this.retainRequests = new RetainRequests(context, this, fleet.retainFilters());
        this.receipts = new Receipts(pubSub.publisher());
        this.persistentCharge = account.newCharge(MemoryUse.METADATA);
        this.trackedByPersistent = account.newCharge(MemoryUse.METADATA);
        this.trackedByOthers = account.newCharge(MemoryUse.SUBSCRIPTIONS);
        this.tailers = pubSub.tail(
                new TailDecoder(pubSub), new SubscriptionRouter(context, subscriptions, this::parked, retainRequests));
        this.parked = new ParkedSessions(context, tailers, onDisk);
        this.parking = new SessionParking(context, this, parked);
        this.retention = new QueueRetention(pubSub, limits, parked);
        this.abandoned = new AbandonedShares(context, subscriptions);
        this.shareHolds = new ShareHolds(context.pubSub(), subscriptions);
        rows.forEach(this::restore);
        parked.restore(onDisk);
        receipts.load(new HomeRows(0, pubSub.state().table()), sessions.values());
        pubSub.publisher().start(shardRows -> {
            retained.load(shardRows);
            receipts.load(shardRows, sessions.values());
        });
        retainRequests.start(tailers);
    }

    private void restore(String clientId, StoredSession row) {
        InFlightState progress = rows.flight(clientId);
        register(
                clientId,
                row,
                progress,
                pubSub.state().endOffset(row.queue()),
                rows.waitingSinceMs(clientId),
                // The time of the disconnect is not stored, so every stored session counts as restored.
                pubSub.expiresMs(0, rows.expiresMs(clientId, row, progress, pubSub.nowMs())),
                true);
    }

    /**
     * Loads a stored offline session into memory.
     *
     * @param isRestored true at startup, when tailing resumes at the stored offsets
     */
    MqttSession register(
            String clientId,
            StoredSession row,
            InFlightState progress,
            long end,
            long waitingSinceMs,
            long expiresMs,
            boolean isRestored) {
        MqttSession session = registerPersistent(clientId, row.user(), row.expiryS(), row.queue(), progress, end);
        Objects.requireNonNull(session.queue()).restore(waitingSinceMs);
        for (SubscriptionOptions options : row.subscriptions()) {
            Subscriber subscriber = new Subscriber(session, options);
            session.subscribers().put(options.filter(), subscriber);
            subscriptions.add(subscriber);
            if (!subscriber.isShared() && isRestored) {
                tailers.restoreFilter(subscriber.filter());
            } else if (!subscriber.isShared()) {
                tailers.addFilter(subscriber.filter(), true);
            }
        }
        session.expireAt(expiresMs);
        parking.addOffline(session);
        return session;
    }

    private MqttSession registerPersistent(
            String clientId, String user, long expiryS, String topic, InFlightState flight, long end) {
        SessionQueue queue = new SessionQueue(context, clientId, pubSub.topics().intern(topic), flight, end);
        MqttSession session = new MqttSession(context, clientId, user, expiryS, queue);
        sessions.put(clientId, session);
        persistentCount++;
        persistentCharge.add(heapBytes(clientId));
        return session;
    }

    private static long heapBytes(String clientId) {
        return SESSION_HEAP_BYTES + (long) Character.BYTES * clientId.length();
    }

    /**
     * The parameters of a CONNECT.
     *
     * @param expiryS the Session Expiry Interval in seconds; 0 for a non-persistent session
     * @param inFlightMax the client's Receive Maximum
     */
    public record ConnectRequest(
            String clientId,
            Principal user,
            boolean isCleanStart,
            long expiryS,
            int inFlightMax,
            SessionConnection peer) {}

    /** The result of a CONNECT. */
    public record ConnectResult(MqttSession session, boolean sessionPresent) {}

    public FleetSettings fleet() {
        return fleet;
    }

    /** Returns whether this user is connected with this client id. */
    public boolean isConnectedAs(String clientId, Principal user) {
        MqttSession session = resident(clientId);
        return session != null && session.connection() != null && user.hasIdentity(session.owner());
    }

    public long expirySMax() {
        return limits.expirySMax();
    }

    /**
     * Resumes or creates the client's session, and closes an earlier connection with the same client id. Rejects a
     * client id whose session belongs to another user.
     */
    public void connect(ConnectRequest request, Callback<ConnectResult> callback) {
        parking.unpark(
                request.clientId(),
                request.peer()::isOpen,
                stored -> {
                    boolean isOwn = isOwner(request.user(), stored.row().user());
                    if (!isOwn && !pubSub.access().isDeleted(stored.row().user())) {
                        throw notOwner(request);
                    }
                    return isOwn && !request.isCleanStart();
                },
                callback.after(unparked -> connectResident(request, callback)));
    }

    private static RejectedException notOwner(ConnectRequest request) {
        return new RejectedException(
                ErrorCode.NOT_PERMITTED,
                "client id: '" + request.clientId()
                        + "' (expected: one whose session does not belong to another user)");
    }

    private void connectResident(ConnectRequest request, Callback<ConnectResult> callback) {
        MqttSession existing = sessions.get(request.clientId());
        boolean isOwn = existing == null || isOwner(request.user(), existing.owner());
        if (existing != null && !isOwn && !pubSub.access().isDeleted(existing.owner())) {
            callback.onRejected(notOwner(request));
            return;
        }
        boolean resumes = existing != null && isOwn && existing.isPersistent() && !request.isCleanStart();
        String partitionsProblem = context.account().partitionsProblem(resumes || request.expiryS() == 0 ? 0 : 1);
        if (partitionsProblem != null) {
            callback.onRejected(new RejectedException(ErrorCode.BUSY, partitionsProblem));
            return;
        }
        SessionConnection previous = existing == null ? null : existing.connection();
        if (previous != null && previous.isDraining()) {
            pubSub.later(WAIT_FOR_DRAIN_MS, () -> connect(request, callback));
            return;
        }
        if (previous != null) {
            previous.end(SessionConnection.CloseReason.TAKEN_OVER);
            // Looks the session up again, because closing the connection may have ended it.
            existing = sessions.get(request.clientId());
        }
        AtomicBatch batch = pubSub.state().newBatch();
        boolean replacesPersistent = existing != null && existing.isPersistent();
        MqttSession replaced =
                existing != null && (request.isCleanStart() || !existing.isPersistent() || !isOwn) ? existing : null;
        if (replaced != null) {
            remove(replaced, DroppedMessages.Cause.SESSION_DELETED, batch);
            existing = null;
        }
        boolean sessionPresent = existing != null;
        long expiryS = Math.min(request.expiryS(), limits.expirySMax());
        MqttSession session = existing;
        Charge reserved = context.account().newCharge(MemoryUse.METADATA);
        if (session == null && expiryS > 0) {
            long rowBytes = QUEUE_HEAP_BYTES + 2 * MqttSessionStore.heapBytesMax(request.clientId());
            RejectedException error = replacesPersistent
                    ? null
                    : reserve(request.peer().owner(), reserved, rowBytes + heapBytes(request.clientId()));
            if (error != null) {
                callback.onRejected(error);
                return;
            }
            String topic = newQueue();
            batch.createQueue(topic);
            session = registerPersistent(
                    request.clientId(), request.user().identity(), expiryS, topic, InFlightState.initial(), 0);
        } else if (session == null) {
            session =
                    new MqttSession(context, request.clientId(), request.user().identity(), 0, null);
            sessions.put(request.clientId(), session);
        }
        MqttSession found = session;
        found.bindTo(request.user());
        SessionQueue queue = found.queue();
        if (queue != null) {
            rows.putSession(batch, request.clientId(), found.row(expiryS), Integer.MAX_VALUE);
            queue.connecting(batch);
        }
        found.beginConnect();
        store(batch, new ReservationCallback<>(reserved, new Callback<>() {
            @Override
            public void onSuccess(AtomicBatch stored) {
                found.endConnect();
                if (replaced != null) {
                    discardReceipts(replaced);
                }
                attach(request, found, expiryS, sessionPresent, callback);
            }

            @Override
            public void onRejected(RejectedException rejection) {
                found.endConnect();
                if (!sessionPresent && isActive(found) && found.connection() == null) {
                    endNow(found); // The new session's queue was never created.
                }
                callback.onRejected(rejection);
            }

            @Override
            public void onUnknown(String detail) {
                found.endConnect();
                callback.onUnknown(detail);
            }
        }));
    }

    /**
     * Returns whether the user may take over the session. Ownership is not enforced if the session has no owner or the
     * user is not logged in.
     */
    private static boolean isOwner(Principal user, String owner) {
        return owner.isEmpty() || user.identity().isEmpty() || user.hasIdentity(owner);
    }

    private void attach(
            ConnectRequest request,
            MqttSession session,
            long expiryS,
            boolean sessionPresent,
            Callback<ConnectResult> callback) {
        if (!isActive(session)) {
            request.peer().end(SessionConnection.CloseReason.TAKEN_OVER);
            return;
        }
        SessionConnection previous = session.connection();
        parking.removeOffline(session.clientId());
        session.connected(request.peer(), expiryS, request.inFlightMax());
        if (previous != null) {
            // Close the old connection only after the new one is attached. Closing it earlier could end the session.
            previous.end(SessionConnection.CloseReason.TAKEN_OVER);
        }
        callback.onSuccess(new ConnectResult(session, sessionPresent));
    }

    /**
     * Records the packet id of a stored QoS 2 message. If the session has ended, no PUBREL will come, so the stored
     * packet id is removed instead.
     */
    void received(MqttSession session, int packetId, int shard) {
        SessionQueue queue = session.queue();
        if (isActive(session)) {
            session.addReceived(packetId, shard);
        } else if (queue != null) {
            receipts.discard(queue, Map.of(packetId, shard));
        }
    }

    /** Reserves memory for a new persistent session. Returns null on success, or else the rejection. */
    private @Nullable RejectedException reserve(Owner owner, Charge reserved, long bytes) {
        int max = limits.sessionsMax();
        long count = persistentCount + parked.count();
        if (!sessionOwners.admits(owner.party(), 1, count, max, SharedLimit.reserveOf(max))) {
            return context.limitReached(LimitKind.MQTT_SESSIONS, owner.party().name(), "persistent sessions", max);
        }
        return reserved.tryAdd(owner, bytes)
                ? null
                : RejectedException.overBudget(context.account(), MemoryUse.METADATA, owner);
    }

    /**
     * Returns a queue name that has never been used, so that late writes for an earlier session of the same client
     * have no effect.
     */
    String newQueue() {
        lastQueue = Math.max(lastQueue + 1, pubSub.nowMs() * HEX);
        return QUEUE_PREFIX + Long.toString(lastQueue, Character.MAX_RADIX);
    }

    private void remove(MqttSession session, DroppedMessages.Cause cause, AtomicBatch batch) {
        SessionQueue queue = session.queue();
        if (queue != null) {
            queue.dropAll(cause);
            rows.removeSession(batch, session.clientId(), queue.topic());
            rows.putDroppedCount(batch, session.clientId(), 0);
        }
        evict(session);
    }

    /** Removes a session from memory, without changing its stored state. */
    void evict(MqttSession session) {
        session.subscribers().values().forEach(this::unregister);
        if (session.isPersistent()) {
            parking.removeOffline(session.clientId());
            persistentCount--;
            persistentCharge.add(-heapBytes(session.clientId()));
        }
        var _ = sessions.remove(session.clientId(), session);
        session.end();
    }

    /** Unregisters a subscription that was removed from its session. */
    void unregister(Subscriber subscriber) {
        subscriptions.remove(subscriber);
        if (subscriber.isShared()) {
            subscriber.session().leaveShared(subscriber.options().filter());
            abandoned.onUsed(subscriber.options().filter());
        } else {

            tailers.removeFilter(subscriber.filter(), subscriber.session().isPersistent());
        }
    }

    boolean isActive(MqttSession session) {
        return sessions.get(session.clientId()) == session;
    }

    /** Adds the session's current state to the batch, if it is persistent and has not ended. */
    void putRow(MqttSession session, AtomicBatch batch) {
        putRow(session, Integer.MAX_VALUE, batch);
    }

    /** @param addedCount the number of subscriptions at the end that are not stored yet */
    void putRow(MqttSession session, int addedCount, AtomicBatch batch) {
        if (session.isPersistent() && isActive(session)) {
            rows.putSession(batch, session.clientId(), session.row(session.expiryS()), addedCount);
        }
    }

    void store(AtomicBatch batch, Callback<AtomicBatch> callback) {
        pubSub.state().store(batch, callback);
    }

    public void disconnected(MqttSession session, SessionConnection connection) {
        if (session.isAttachedTo(connection)) {
            session.disconnected(pubSub.nowMs());
            SessionQueue queue = session.queue();
            if (queue != null) {
                queue.persist();
            }
            if (session.isExpired(pubSub.nowMs())) {
                endNow(session);
            } else if (queue != null) {
                parking.addOffline(session);
                pubSub.later(0, parking::work);
            }
        }
    }

    /** Applies the Session Expiry Interval from a DISCONNECT. */
    public void expireAfter(MqttSession session, long expiryS) {
        if (session.isPersistent()) {
            session.expireAfter(Math.min(expiryS, limits.expirySMax()));
            AtomicBatch batch = pubSub.state().newBatch();
            putRow(session, batch);
            store(batch, new LoggingCallback<>("the session expiry interval"));
        }
    }

    /** Closes the session's connection and ends the session. Completes once that is stored. */
    void delete(MqttSession session, Callback<Boolean> callback) {
        SessionConnection connection = session.connection();
        if (connection != null) {
            connection.end(SessionConnection.CloseReason.DELETED);
        }
        AtomicBatch batch = pubSub.state().newBatch();
        if (isActive(session)) { // Closing the connection may have ended the session.
            remove(session, DroppedMessages.Cause.SESSION_DELETED, batch);
        }
        store(batch, callback.after(stored -> {
            discardReceipts(session);
            callback.onSuccess(true);
        }));
    }

    private void endNow(MqttSession session) {
        AtomicBatch batch = pubSub.state().newBatch();
        remove(session, DroppedMessages.Cause.ofExpiry(session.expiryS(), limits), batch);
        store(batch, new LoggingCallback<Boolean>("the end of a session").after(stored -> discardReceipts(session)));
    }

    /**
     * Removes the stored QoS 2 packet ids of an ended session. Call only after the end of the session is stored;
     * otherwise a restart could restore the session without its packet ids.
     */
    private void discardReceipts(MqttSession ended) {
        SessionQueue queue = ended.queue();
        if (queue != null) {
            receipts.discard(queue, ended.received());
        }
    }

    /** Ends expired sessions and persists the clients' progress. Call once per second. */
    public void sweep() {
        long nowMs = pubSub.nowMs();
        long persistentBytes = 0;
        long otherBytes = 0;
        int endedCount = 0;
        for (MqttSession session : List.copyOf(sessions.values())) {
            SessionQueue queue = session.queue();
            if (session.isExpired(nowMs) && !parked.isBusy(session.clientId()) && endedCount++ < ENDED_PER_SWEEP_MAX) {
                expiredCount++;
                endNow(session);
            } else if (queue != null) {
                queue.persist();
                persistentBytes += session.trackedBytes();
            } else {
                otherBytes += session.trackedBytes();
            }
        }
        trackedByPersistent.resize(persistentBytes);
        trackedByOthers.resize(otherBytes);
        gauges.update(
                sessions.values(),
                persistentCount + parked.count(),
                retained.index().count());
        retention.sweep(sessions.values(), nowMs);
        abandoned.sweep(nowMs);
        shareHolds.sweep(nowMs, tailers());
        tailers.checkpoint();
        retained.sweep();
        retainRequests.sweep(tailers);
        parking.sweep();
        context.cache().clear();
    }

    public void close() {
        tailers.close();
    }

    public DeliveryMemory memory() {
        return context.memory();
    }

    public ApplicationMessageCache cache() {
        return context.cache();
    }

    SessionContext context() {
        return context;
    }

    LogTailers<ApplicationMessage> tailers() {
        return tailers;
    }

    Subscriptions subscriptions() {
        return subscriptions;
    }

    AbandonedShares abandoned() {
        return abandoned;
    }

    SessionParking parking() {
        return parking;
    }

    RetainedMessages retainedMessages() {
        return retained;
    }

    /** Returns a live view of the sessions on the heap, which must not be modified. */
    NavigableMap<String, MqttSession> residents() {
        return sessions;
    }

    ParkedSessions parked() {
        return parked;
    }

    /** Returns the client's session if it is on the heap. */
    @Nullable
    MqttSession resident(String clientId) {
        return sessions.get(clientId);
    }

    RetainedIndex retained() {
        return retained.index();
    }

    /** Returns whether the topic's page must be loaded to tell if a retained message would exceed the limit. */
    boolean needsPageToRetain(String topic) {
        return retained.index().count() >= limits.retainedMax()
                && !retained.index().isKnown(topic);
    }

    /**
     * Reserves capacity for the topic's retained message. Returns null on success, or else the rejection. Check
     * {@link #needsPageToRetain} first.
     */
    @Nullable
    RejectedException reserveRetained(Owner owner, String topic, Charge reserved) {
        RetainedRef row = retained.index().row(topic);
        if (row != null && !row.isTombstone()) {
            return null;
        }
        int max = limits.retainedMax();
        if (!retainedOwners.admits(owner.party(), 1, retained.index().count(), max, SharedLimit.reserveOf(max))
                && retained.index().get(topic) == null) {
            return context.limitReached(LimitKind.MQTT_RETAINED, owner.party().name(), "retained messages", max);
        }
        return reserved.tryAdd(owner, RetainedIndex.heapBytes(topic) + MqttSessionStore.heapBytesMax(topic))
                ? null
                : RejectedException.overBudget(context.account(), MemoryUse.METADATA, owner);
    }

    public SessionCounts counts() {
        return new SessionCounts(
                count(),
                expiredCount + parked.expiredCount(),
                subscriptions.count() + parked.subscriptionCount(),
                subscriptions.sharedCount(),
                retained().count(),
                context.dropped().lostCount());
    }

    public int count() {
        return (int) (sessions.size() + parked.count());
    }
}
