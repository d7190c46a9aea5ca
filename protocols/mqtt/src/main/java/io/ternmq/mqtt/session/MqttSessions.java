package io.ternmq.mqtt.session;

import io.ternmq.broker.account.Principal;
import io.ternmq.broker.request.Callback;
import io.ternmq.broker.send.AtomicBatch;
import io.ternmq.mqtt.context.MqttContext;
import io.ternmq.mqtt.memory.ApplicationMessageCache;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.mqtt.tail.CrossShardBridges;
import io.ternmq.mqtt.tail.LogTailers;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.memory.Charge;
import io.ternmq.shard.memory.MemoryAccount;
import io.ternmq.shard.memory.MemoryUse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The registry of all MQTT sessions, connected and offline. Confined to the MQTT event loop. */
public final class MqttSessions {
    private static final String QUEUE_PREFIX = "TERN_MQTT_SESSION_";
    private static final int HEX = 16;

    /** Ending a session takes one command, and after a restart all sessions expire in the same second. */
    private static final int ENDED_PER_SWEEP_MAX = 1_000;

    private static final long WAIT_FOR_DRAIN_MS = 5;

    /** The heap estimate of an offline persistent session, excluding its subscriptions and stored rows. */
    private static final int SESSION_HEAP_BYTES = 500;

    /** The heap estimate of a session's queue and progress row, which the shard charges once they are stored. */
    private static final int QUEUE_HEAP_BYTES = 1_000;

    private final MqttContext mqttContext;
    private final SessionLimits limits;
    private final MqttSessionStore rows;
    private final SessionContext context;
    private final Map<String, MqttSession> sessions = new HashMap<>();
    private final Subscriptions subscriptions;
    private final LogTailers tailers;
    private final RetainedIndex retainedIndex;
    private final RetainedCleaner cleaner;
    private final Charge persistentCharge;
    private final Charge trackedByPersistent;
    private final Charge trackedByOthers;
    private int persistentCount;
    private long lastQueue;

    /** Recovers the persistent sessions and retained messages from the log. */
    public MqttSessions(MqttContext mqttContext, SessionLimits limits) {
        this.mqttContext = mqttContext;
        this.limits = limits;
        this.rows = new MqttSessionStore(mqttContext.broker().catalog());
        MemoryAccount account = mqttContext.broker().memory();
        DeliveryMemory memory = new DeliveryMemory(account);
        AtomicBatch upgrade = mqttContext.sending().newBatch();
        this.context = new SessionContext(
                mqttContext,
                limits,
                rows,
                memory,
                new ApplicationMessageCache(mqttContext, memory, limits.memoryBytesMax()),
                new CrossShardBridges(mqttContext),
                new TopicIds(mqttContext.broker().catalog(), rows.legacyTopicIdMax(upgrade)));
        store(upgrade, new LoggingCallback<>("the legacy topic id"));
        this.subscriptions = new Subscriptions(account);
        this.retainedIndex = new RetainedIndex(account);
        this.cleaner = new RetainedCleaner(context, retainedIndex);
        this.persistentCharge = account.newCharge(MemoryUse.METADATA);
        this.trackedByPersistent = account.newCharge(MemoryUse.METADATA);
        this.trackedByOthers = account.newCharge(MemoryUse.SUBSCRIPTIONS);
        this.tailers = new LogTailers(mqttContext, new SubscriptionRouter(context, subscriptions));
        rows.forEach(
                MqttSessionStore.RETAINED, (topic, text) -> retainedIndex.put(topic, RetainedIndex.Entry.parse(text)));
        rows.forEach(MqttSessionStore.SESSION, this::restore);
        restoreReceived();
    }

    private void restoreReceived() {
        Map<String, MqttSession> byQueue = new HashMap<>();
        for (MqttSession mqttSession : sessions.values()) {
            SessionQueue sessionQueue = mqttSession.queue();
            if (sessionQueue != null) {
                byQueue.put(sessionQueue.topic(), mqttSession);
            }
        }
        AtomicBatch leftovers = mqttContext.sending().newBatch();
        rows.forEach(MqttSessionStore.RECEIVED, (key, value) -> {
            int slash = key.indexOf('/');
            int packetId = Integer.parseInt(key.substring(0, slash));
            String queue = key.substring(slash + 1);
            MqttSession mqttSession = byQueue.get(queue);
            if (mqttSession == null) {
                rows.removeReceived(leftovers, queue, packetId);
            } else {
                mqttSession.addReceived(packetId);
            }
        });
        store(leftovers, new LoggingCallback<>("the cleanup of orphaned packet ids"));
    }

    private void restore(String clientId, String text) {
        MqttSessionStore.Row row = MqttSessionStore.parse(text);
        String flight = rows.flight(clientId);
        long end = mqttContext
                .receiving()
                .offsets()
                .range(mqttContext.internalClient(), row.queue(), 0)
                .end();
        MqttSession mqttSession = registerPersistent(
                clientId,
                row.user(),
                row.expiryS(),
                row.queue(),
                flight == null ? InFlightState.initial() : InFlightState.parse(flight),
                end);
        for (MqttSessionStore.Options options : row.subscriptions()) {
            Subscriber subscriber = new Subscriber(mqttSession, options);
            mqttSession.subscribers().put(options.filter(), subscriber);
            subscriptions.add(subscriber);
            if (!subscriber.isShared()) {
                tailers.restoreFilter(subscriber.filter());
            }
        }
        mqttSession.disconnected(mqttContext.nowMs());
    }

    private MqttSession registerPersistent(
            String clientId, String user, long expiryS, String queue, InFlightState inFlightState, long end) {
        Topic stored = mqttContext.broker().catalog().topic(queue);
        SessionQueue sessionQueue = new SessionQueue(
                context,
                clientId,
                stored == null ? queue : stored.name(),
                inFlightState,
                end); // Reuses the catalog's name string to save memory.
        MqttSession mqttSession = new MqttSession(context, clientId, user, expiryS, sessionQueue);
        sessions.put(clientId, mqttSession);
        persistentCount++;
        persistentCharge.add(heapBytes(clientId));
        return mqttSession;
    }

    private static long heapBytes(String clientId) {
        return SESSION_HEAP_BYTES + (long) Character.BYTES * clientId.length();
    }

    /**
     * The parameters of a CONNECT.
     *
     * @param clientId the client id
     * @param user the authenticated user
     * @param isCleanStart the Clean Start flag
     * @param expiryS the Session Expiry Interval in seconds; 0 for a non-persistent session
     * @param inFlightMax the client's Receive Maximum
     * @param peer the client's connection
     */
    public record ConnectRequest(
            String clientId,
            Principal user,
            boolean isCleanStart,
            long expiryS,
            int inFlightMax,
            SessionConnection peer) {}

    /**
     * The result of a CONNECT.
     *
     * @param session the client's session
     * @param sessionPresent the Session Present flag
     */
    public record ConnectResult(MqttSession session, boolean sessionPresent) {}

    public long expirySMax() {
        return limits.expirySMax();
    }

    /**
     * Resumes or creates the client's session, and closes an earlier connection with the same client id. Rejects a
     * client id whose session belongs to another user.
     */
    public void connect(ConnectRequest connectRequest, Callback<ConnectResult> callback) {
        MqttSession existing = sessions.get(connectRequest.clientId());
        boolean isOwn = existing == null || isOwner(connectRequest.user(), existing);
        if (existing != null && !isOwn && !mqttContext.broker().authorizer().isDeleted(existing.owner())) {
            callback.onRejected(new RejectedException(
                    ErrorCode.NOT_PERMITTED,
                    "client id: '" + connectRequest.clientId()
                            + "' (expected: one whose session does not belong to another user)"));
            return;
        }
        boolean resumes = existing != null && isOwn && existing.isPersistent() && !connectRequest.isCleanStart();
        String partitionsProblem =
                context.account().partitionsProblem(resumes || connectRequest.expiryS() == 0 ? 0 : 1);
        if (partitionsProblem != null) {
            callback.onRejected(new RejectedException(ErrorCode.BUSY, partitionsProblem));
            return;
        }
        SessionConnection previous = existing == null ? null : existing.connection();
        if (previous != null && previous.isDraining()) {
            mqttContext.internalClient().later(WAIT_FOR_DRAIN_MS, () -> connect(connectRequest, callback));
            return;
        }
        if (previous != null) {
            previous.end(SessionConnection.CloseReason.TAKEN_OVER);
            existing = sessions.get(connectRequest.clientId()); // The session may have ended with its connection.
        }
        AtomicBatch atomicBatch = mqttContext.sending().newBatch();
        boolean replacesPersistent = existing != null && existing.isPersistent();
        if (existing != null && (connectRequest.isCleanStart() || !existing.isPersistent() || !isOwn)) {
            remove(existing, atomicBatch);
            existing = null;
        }
        boolean sessionPresent = existing != null;
        long expiryS = Math.min(connectRequest.expiryS(), limits.expirySMax());
        MqttSession mqttSession = existing;
        Charge reserved = context.account().newCharge(MemoryUse.METADATA);
        if (mqttSession == null && expiryS > 0) {
            long rowBytes = QUEUE_HEAP_BYTES + 2 * MqttSessionStore.heapBytesMax(connectRequest.clientId());
            RejectedException error =
                    replacesPersistent ? null : reserve(reserved, rowBytes + heapBytes(connectRequest.clientId()));
            if (error != null) {
                callback.onRejected(error);
                return;
            }
            String queue = newQueue();
            AtomicBatch unused = atomicBatch.createTopic(TopicConfig.of(queue, 1));
            mqttSession = registerPersistent(
                    connectRequest.clientId(),
                    connectRequest.user().identity(),
                    expiryS,
                    queue,
                    InFlightState.initial(),
                    0);
        } else if (mqttSession == null) {
            mqttSession = new MqttSession(
                    context, connectRequest.clientId(), connectRequest.user().identity(), 0, null);
            sessions.put(connectRequest.clientId(), mqttSession);
        }
        MqttSession found = mqttSession;
        found.bindTo(connectRequest.user());
        found.discardWill();
        SessionQueue sessionQueue = found.queue();
        if (sessionQueue != null) {
            rows.putSession(atomicBatch, connectRequest.clientId(), found.row(expiryS));
            sessionQueue.connecting(atomicBatch);
        }
        found.beginConnect();
        store(atomicBatch, new ReservationCallback<>(reserved, new Callback<>() {
            @Override
            public void onSuccess(AtomicBatch stored) {
                found.endConnect();
                attach(connectRequest, found, expiryS, sessionPresent, callback);
            }

            @Override
            public void onRejected(RejectedException rejection) {
                found.endConnect();
                if (!sessionPresent && isActive(found) && found.connection() == null) {
                    endNow(found);
                } // The session's queue was not created.
                callback.onRejected(rejection);
            }

            @Override
            public void onUnknown(String detail) {
                found.endConnect();
                callback.onUnknown(detail);
            }
        }));
    }

    /** Ownership is not enforced if either side has no login. */
    private static boolean isOwner(Principal user, MqttSession mqttSession) {
        return mqttSession.owner().isEmpty() || user.identity().isEmpty() || user.hasIdentity(mqttSession.owner());
    }

    private void attach(
            ConnectRequest connectRequest,
            MqttSession mqttSession,
            long expiryS,
            boolean sessionPresent,
            Callback<ConnectResult> callback) {
        if (sessions.get(connectRequest.clientId()) != mqttSession) {
            connectRequest.peer().end(SessionConnection.CloseReason.TAKEN_OVER);
            return;
        }
        SessionConnection previous = mqttSession.connection();
        mqttSession.connected(connectRequest.peer(), expiryS, connectRequest.inFlightMax());
        if (previous != null) {
            previous.end(
                    SessionConnection.CloseReason
                            .TAKEN_OVER); // Only after attaching the new connection, or the session might end with the
            // old one.
        }
        mqttSession.discardWill();
        callback.onSuccess(new ConnectResult(mqttSession, sessionPresent));
    }

    /**
     * Records the packet id of a stored QoS 2 message, or removes it if the session has ended and no PUBREL will come.
     */
    void received(MqttSession mqttSession, int packetId) {
        SessionQueue sessionQueue = mqttSession.queue();
        if (sessions.get(mqttSession.clientId()) == mqttSession) {
            mqttSession.addReceived(packetId);
        } else if (sessionQueue != null) {
            AtomicBatch atomicBatch = mqttContext.sending().newBatch();
            rows.removeReceived(atomicBatch, sessionQueue.topic(), packetId);
            store(atomicBatch, new LoggingCallback<>("the cleanup of an ended session"));
        }
    }

    /**
     * Reserves capacity for a new persistent session or retained message. Returns null on success, or else the
     * rejection.
     */
    private @Nullable RejectedException reserve(Charge reserved, long bytes) {
        if (persistentCount + retainedIndex.count() >= limits.rowsMax()) {
            return new RejectedException(
                    ErrorCode.BUSY,
                    "persistent sessions and retained messages: " + limits.rowsMax() + " (expected: fewer)");
        }
        return reserved.tryAdd(bytes) ? null : RejectedException.overBudget(context.account(), MemoryUse.METADATA);
    }

    /** Returns a never-used queue name, so that late writes for an earlier session have no effect. */
    private String newQueue() {
        lastQueue = Math.max(lastQueue + 1, mqttContext.nowMs() * HEX);
        return QUEUE_PREFIX + Long.toString(lastQueue, Character.MAX_RADIX);
    }

    private void remove(MqttSession mqttSession, AtomicBatch atomicBatch) {
        mqttSession.subscribers().values().forEach(this::unregister);
        SessionQueue sessionQueue = mqttSession.queue();
        if (sessionQueue != null) {
            rows.removeSession(atomicBatch, mqttSession.clientId(), sessionQueue.topic(), mqttSession.received());
            persistentCount--;
            persistentCharge.add(-heapBytes(mqttSession.clientId()));
        }
        boolean unused = sessions.remove(mqttSession.clientId(), mqttSession);
        mqttSession.end();
    }

    /** Unregisters a subscription that was removed from its session. */
    void unregister(Subscriber subscriber) {
        subscriptions.remove(subscriber);
        if (subscriber.isShared()) {
            subscriber.session().leaveShared(subscriber.options().filter());
        } else {

            tailers.removeFilter(subscriber.filter(), subscriber.session().isPersistent());
        }
    }

    /** Returns whether the session has not ended. */
    boolean isActive(MqttSession mqttSession) {
        return sessions.get(mqttSession.clientId()) == mqttSession;
    }

    /** Adds the session's current state to the batch, if it is persistent and has not ended. */
    void putRow(MqttSession mqttSession, AtomicBatch atomicBatch) {
        if (mqttSession.isPersistent() && isActive(mqttSession)) {
            rows.putSession(atomicBatch, mqttSession.clientId(), mqttSession.row(mqttSession.expiryS()));
        }
    }

    void store(AtomicBatch atomicBatch, Callback<AtomicBatch> callback) {
        if (atomicBatch.isEmpty()) {
            callback.onSuccess(atomicBatch);
        } else {
            mqttContext.sending().store(mqttContext.internalClient(), atomicBatch, callback);
        }
    }

    public void disconnected(MqttSession mqttSession, SessionConnection sessionConnection) {
        if (mqttSession.isAttachedTo(sessionConnection)) {
            mqttSession.disconnected(mqttContext.nowMs());
            SessionQueue sessionQueue = mqttSession.queue();
            if (sessionQueue != null) {
                sessionQueue.persist();
            }
            if (mqttSession.isExpired(mqttContext.nowMs())) {
                endNow(mqttSession);
            }
        }
    }

    /** Applies the Session Expiry Interval from a DISCONNECT. */
    public void expireAfter(MqttSession mqttSession, long expiryS) {
        if (mqttSession.isPersistent()) {
            mqttSession.expireAfter(Math.min(expiryS, limits.expirySMax()));
            AtomicBatch atomicBatch = mqttContext.sending().newBatch();
            putRow(mqttSession, atomicBatch);
            store(atomicBatch, new LoggingCallback<>("the session expiry interval"));
        }
    }

    private void endNow(MqttSession mqttSession) {
        AtomicBatch atomicBatch = mqttContext.sending().newBatch();
        remove(mqttSession, atomicBatch);
        store(atomicBatch, new LoggingCallback<>("the end of a session"));
    }

    /** Ends expired sessions and persists the clients' progress. Call once per second. */
    public void sweep() {
        long nowMs = mqttContext.nowMs();
        long persistentBytes = 0;
        long otherBytes = 0;
        int endedCount = 0;
        for (MqttSession mqttSession : List.copyOf(sessions.values())) {
            SessionQueue sessionQueue = mqttSession.queue();
            if (mqttSession.isExpired(nowMs) && endedCount++ < ENDED_PER_SWEEP_MAX) {
                endNow(mqttSession);
            } else if (sessionQueue != null) {
                sessionQueue.persist();
                persistentBytes += mqttSession.trackedBytes();
            } else {
                otherBytes += mqttSession.trackedBytes();
            }
        }
        trackedByPersistent.resize(persistentBytes);
        trackedByOthers.resize(otherBytes);
        tailers.checkpoint();
        cleaner.sweep();
        context.bridges().sweep();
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

    LogTailers tailers() {
        return tailers;
    }

    Subscriptions subscriptions() {
        return subscriptions;
    }

    RetainedIndex retained() {
        return retainedIndex;
    }

    void retain(String topic, RetainedIndex.Entry entry) {
        retainedIndex.put(topic, entry);
        cleaner.stored(topic, entry);
    }

    MqttSessionStore rows() {
        return rows;
    }

    /** Reserves capacity for the topic's retained message. Returns null on success, or else the rejection. */
    @Nullable
    RejectedException reserveRetained(String topic, Charge reserved) {
        return retainedIndex.has(topic)
                ? null
                : reserve(reserved, RetainedIndex.heapBytes(topic) + MqttSessionStore.heapBytesMax(topic));
    }

    /** Returns the number of sessions, connected or offline. */
    public int count() {
        return sessions.size();
    }
}
