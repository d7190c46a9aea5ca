package io.ternmq.mqtt.session;

import io.ternmq.broker.account.Principal;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.memory.Charge;
import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.send.Bundle;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.follow.Followers;
import io.ternmq.mqtt.follow.SharedFeeds;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.mqtt.memory.PublicationCache;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The registry of all MQTT sessions, connected and offline. Confined to the MQTT event loop. */
public final class Sessions {
    private static final String QUEUE_PREFIX = "TERN_MQTT_SESSION_";
    private static final int HEX = 16;

    /** Ending a session takes one command, and after a restart all sessions expire in the same second. */
    private static final int ENDED_PER_SWEEP_MAX = 1_000;

    private static final long WAIT_FOR_DRAIN_MS = 5;

    /** The heap estimate of an offline persistent session, excluding its subscriptions and stored rows. */
    private static final int SESSION_HEAP_BYTES = 500;

    /** The heap estimate of a session's queue and progress row, which the shard charges once they are stored. */
    private static final int QUEUE_HEAP_BYTES = 1_000;

    private final Access access;
    private final SessionLimits limits;
    private final SessionRows rows;
    private final SessionContext context;
    private final Map<String, Session> sessions = new HashMap<>();
    private final Subscriptions subscriptions;
    private final Followers followers;
    private final Retained retained;
    private final RetainedCleaner cleaner;
    private final Charge keptCharge;
    private final Charge trackedByKept;
    private final Charge trackedByOthers;
    private int keptCount;
    private long lastQueue;

    /** Recovers the persistent sessions and retained messages from the log. */
    public Sessions(Access access, SessionLimits limits) {
        this.access = access;
        this.limits = limits;
        this.rows = new SessionRows(access.broker().catalog());
        MemoryAccount account = access.broker().memory();
        DeliveryMemory memory = new DeliveryMemory(account);
        Bundle upgrade = access.sending().bundle();
        this.context = new SessionContext(
                access,
                limits,
                rows,
                memory,
                new PublicationCache(access, memory, limits.memoryBytesMax()),
                new SharedFeeds(access),
                new TopicIds(access.broker().catalog(), rows.legacyTopicIdMax(upgrade)));
        store(upgrade, new Later<>("the legacy topic id"));
        this.subscriptions = new Subscriptions(account);
        this.retained = new Retained(account);
        this.cleaner = new RetainedCleaner(context, retained);
        this.keptCharge = account.newCharge(MemoryUse.METADATA);
        this.trackedByKept = account.newCharge(MemoryUse.METADATA);
        this.trackedByOthers = account.newCharge(MemoryUse.SUBSCRIPTIONS);
        this.followers = new Followers(access, new Router(context, subscriptions));
        rows.forEach(SessionRows.RETAINED, (topic, text) -> retained.put(topic, Retained.Entry.parse(text)));
        rows.forEach(SessionRows.SESSION, this::restore);
        restoreReceived();
    }

    private void restoreReceived() {
        Map<String, Session> byQueue = new HashMap<>();
        for (Session session : sessions.values()) {
            Backlog backlog = session.backlog();
            if (backlog != null) {
                byQueue.put(backlog.topic(), session);
            }
        }
        Bundle leftovers = access.sending().bundle();
        rows.forEach(SessionRows.RECEIVED, (key, value) -> {
            int slash = key.indexOf('/');
            int packetId = Integer.parseInt(key.substring(0, slash));
            String queue = key.substring(slash + 1);
            Session session = byQueue.get(queue);
            if (session == null) {
                rows.removeReceived(leftovers, queue, packetId);
            } else {
                session.addReceived(packetId);
            }
        });
        store(leftovers, new Later<>("the cleanup of orphaned packet ids"));
    }

    private void restore(String clientId, String text) {
        SessionRows.Row row = SessionRows.parse(text);
        String flight = rows.flight(clientId);
        long end =
                access.receiving().offsets().range(access.own(), row.queue(), 0).end();
        Session session = keep(
                clientId,
                row.user(),
                row.expiryS(),
                row.queue(),
                flight == null ? Flight.begin() : Flight.parse(flight),
                end);
        for (SessionRows.Options options : row.subscriptions()) {
            Subscriber subscriber = new Subscriber(session, options);
            session.subscribers().put(options.filter(), subscriber);
            subscriptions.add(subscriber);
            if (!subscriber.isShared()) {
                followers.wantAgain(subscriber.filter());
            }
        }
        session.disconnected(access.nowMs());
    }

    private Session keep(String clientId, String user, long expiryS, String queue, Flight flight, long end) {
        Topic stored = access.broker().catalog().topic(queue);
        Backlog backlog = new Backlog(
                context, clientId, stored == null ? queue : stored.name(), flight, end); // Reuses the catalog's name string to save memory.
        Session session = new Session(context, clientId, user, expiryS, backlog);
        sessions.put(clientId, session);
        keptCount++;
        keptCharge.add(heapBytes(clientId));
        return session;
    }

    private static long heapBytes(String clientId) {
        return SESSION_HEAP_BYTES + (long) Character.BYTES * clientId.length();
    }

    /**
     * The parameters of a CONNECT.
     *
     * @param clientId the client id
     * @param user the authenticated user
     * @param isNew the Clean Start flag
     * @param expiryS the Session Expiry Interval in seconds; 0 for a non-persistent session
     * @param inFlightMax the client's Receive Maximum
     * @param peer the client's connection
     */
    public record Arrival(String clientId, Principal user, boolean isNew, long expiryS, int inFlightMax, Peer peer) {}

    /**
     * The result of a CONNECT.
     *
     * @param session the client's session
     * @param wasThere the Session Present flag
     */
    public record Connected(Session session, boolean wasThere) {}

    public long expirySMax() {
        return limits.expirySMax();
    }

    /**
     * Resumes or creates the client's session, and closes an earlier connection with the same client id. Rejects a
     * client id whose session belongs to another user.
     */
    public void connect(Arrival arrival, Answer<Connected> answer) {
        Session known = sessions.get(arrival.clientId());
        boolean isOwn = known == null || isOwner(arrival.user(), known);
        if (known != null && !isOwn && !access.broker().authorizer().isDeleted(known.owner())) {
            answer.refused(new RefusedException(
                    Refusal.NOT_PERMITTED,
                    "client id: '" + arrival.clientId()
                            + "' (expected: one whose session does not belong to another user)"));
            return;
        }
        boolean resumes = known != null && isOwn && known.isKept() && !arrival.isNew();
        String partitionsProblem = context.account().partitionsProblem(resumes || arrival.expiryS() == 0 ? 0 : 1);
        if (partitionsProblem != null) {
            answer.refused(new RefusedException(Refusal.BUSY, partitionsProblem));
            return;
        }
        Peer before = known == null ? null : known.peer();
        if (before != null && before.isDraining()) {
            access.own().later(WAIT_FOR_DRAIN_MS, () -> connect(arrival, answer));
            return;
        }
        if (before != null) {
            before.end(Peer.End.TAKEN_OVER);
            known = sessions.get(arrival.clientId()); // The session may have ended with its connection.
        }
        Bundle bundle = access.sending().bundle();
        boolean replacesKept = known != null && known.isKept();
        if (known != null && (arrival.isNew() || !known.isKept() || !isOwn)) {
            remove(known, bundle);
            known = null;
        }
        boolean wasThere = known != null;
        long expiryS = Math.min(arrival.expiryS(), limits.expirySMax());
        Session session = known;
        Charge reserved = context.account().newCharge(MemoryUse.METADATA);
        if (session == null && expiryS > 0) {
            long rowBytes = QUEUE_HEAP_BYTES + 2 * SessionRows.heapBytesMax(arrival.clientId());
            RefusedException obstacle =
                    replacesKept ? null : reserve(reserved, rowBytes + heapBytes(arrival.clientId()));
            if (obstacle != null) {
                answer.refused(obstacle);
                return;
            }
            String queue = newQueue();
            Bundle unused = bundle.makeTopic(TopicConfig.of(queue, 1));
            session = keep(arrival.clientId(), arrival.user().identity(), expiryS, queue, Flight.begin(), 0);
        } else if (session == null) {
            session = new Session(context, arrival.clientId(), arrival.user().identity(), 0, null);
            sessions.put(arrival.clientId(), session);
        }
        Session found = session;
        found.bindTo(arrival.user());
        found.discardWill();
        Backlog backlog = found.backlog();
        if (backlog != null) {
            rows.putSession(bundle, arrival.clientId(), found.row(expiryS));
            backlog.connecting(bundle);
        }
        found.arrives();
        store(bundle, new Reserved<>(reserved, new Answer<>() {
            @Override
            public void done(Bundle stored) {
                found.arrived();
                enter(arrival, found, expiryS, wasThere, answer);
            }

            @Override
            public void refused(RefusedException why) {
                found.arrived();
                if (!wasThere && has(found) && found.peer() == null) {
                    endNow(found);
                } // The session's queue was not created.
                answer.refused(why);
            }

            @Override
            public void unknown(String detail) {
                found.arrived();
                answer.unknown(detail);
            }
        }));
    }

    /** Ownership is not enforced if either side has no login. */
    private static boolean isOwner(Principal user, Session session) {
        return session.owner().isEmpty() || user.identity().isEmpty() || user.hasIdentity(session.owner());
    }

    private void enter(Arrival arrival, Session session, long expiryS, boolean wasThere, Answer<Connected> answer) {
        if (sessions.get(arrival.clientId()) != session) {
            arrival.peer().end(Peer.End.TAKEN_OVER);
            return;
        }
        Peer before = session.peer();
        session.connected(arrival.peer(), expiryS, arrival.inFlightMax());
        if (before != null) {
            before.end(Peer.End.TAKEN_OVER); // Only after attaching the new connection, or the session might end with the old one.
        }
        session.discardWill();
        answer.done(new Connected(session, wasThere));
    }

    /**
     * Records the packet id of a stored QoS 2 message, or removes it if the session has ended and no PUBREL will come.
     */
    void received(Session session, int packetId) {
        Backlog backlog = session.backlog();
        if (sessions.get(session.clientId()) == session) {
            session.addReceived(packetId);
        } else if (backlog != null) {
            Bundle bundle = access.sending().bundle();
            rows.removeReceived(bundle, backlog.topic(), packetId);
            store(bundle, new Later<>("the cleanup of an ended session"));
        }
    }

    /**
     * Reserves capacity for a new persistent session or retained message. Returns null on success, or else the
     * rejection.
     */
    private @Nullable RefusedException reserve(Charge reserved, long bytes) {
        if (keptCount + retained.count() >= limits.rowsMax()) {
            return new RefusedException(
                    Refusal.BUSY,
                    "persistent sessions and retained messages: " + limits.rowsMax() + " (expected: fewer)");
        }
        return reserved.tryAdd(bytes) ? null : RefusedException.overBudget(context.account(), MemoryUse.METADATA);
    }

    /** Returns a never-used queue name, so that late writes for an earlier session have no effect. */
    private String newQueue() {
        lastQueue = Math.max(lastQueue + 1, access.nowMs() * HEX);
        return QUEUE_PREFIX + Long.toString(lastQueue, Character.MAX_RADIX);
    }

    private void remove(Session session, Bundle bundle) {
        session.subscribers().values().forEach(this::leave);
        Backlog backlog = session.backlog();
        if (backlog != null) {
            rows.removeSession(bundle, session.clientId(), backlog.topic(), session.received());
            keptCount--;
            keptCharge.add(-heapBytes(session.clientId()));
        }
        boolean unused = sessions.remove(session.clientId(), session);
        session.end();
    }

    /** Unregisters a subscription that was removed from its session. */
    void leave(Subscriber subscriber) {
        subscriptions.remove(subscriber);
        if (subscriber.isShared()) {
            subscriber.session().unshare(subscriber.options().filter());
        } else {

            followers.leave(subscriber.filter(), subscriber.session().isKept());
        }
    }

    /** Returns whether the session has not ended. */
    boolean has(Session session) {
        return sessions.get(session.clientId()) == session;
    }

    /** Adds the session's current state to the batch, if it is persistent and has not ended. */
    void putRow(Session session, Bundle bundle) {
        if (session.isKept() && has(session)) {
            rows.putSession(bundle, session.clientId(), session.row(session.expiryS()));
        }
    }

    void store(Bundle bundle, Answer<Bundle> answer) {
        if (bundle.isEmpty()) {
            answer.done(bundle);
        } else {
            access.sending().store(access.own(), bundle, answer);
        }
    }

    public void disconnected(Session session, Peer peer) {
        if (session.isOf(peer)) {
            session.disconnected(access.nowMs());
            Backlog backlog = session.backlog();
            if (backlog != null) {
                backlog.store();
            }
            if (session.isOver(access.nowMs())) {
                endNow(session);
            }
        }
    }

    /** Applies the Session Expiry Interval from a DISCONNECT. */
    public void expireAfter(Session session, long expiryS) {
        if (session.isKept()) {
            session.expireAfter(Math.min(expiryS, limits.expirySMax()));
            Bundle bundle = access.sending().bundle();
            putRow(session, bundle);
            store(bundle, new Later<>("the session expiry interval"));
        }
    }

    private void endNow(Session session) {
        Bundle bundle = access.sending().bundle();
        remove(session, bundle);
        store(bundle, new Later<>("the end of a session"));
    }

    /** Ends expired sessions and persists the clients' progress. Call once per second. */
    public void sweep() {
        long nowMs = access.nowMs();
        long keptBytes = 0;
        long otherBytes = 0;
        int endedCount = 0;
        for (Session session : List.copyOf(sessions.values())) {
            Backlog backlog = session.backlog();
            if (session.isOver(nowMs) && endedCount++ < ENDED_PER_SWEEP_MAX) {
                endNow(session);
            } else if (backlog != null) {
                backlog.store();
                keptBytes += session.trackedBytes();
            } else {
                otherBytes += session.trackedBytes();
            }
        }
        trackedByKept.resize(keptBytes);
        trackedByOthers.resize(otherBytes);
        followers.noteProgress();
        cleaner.sweep();
        context.feeds().sweep();
        context.cache().clear();
    }

    public void close() {
        followers.close();
    }

    public DeliveryMemory memory() {
        return context.memory();
    }

    public PublicationCache cache() {
        return context.cache();
    }

    SessionContext context() {
        return context;
    }

    Followers followers() {
        return followers;
    }

    Subscriptions subscriptions() {
        return subscriptions;
    }

    Retained retained() {
        return retained;
    }

    void retain(String topic, Retained.Entry entry) {
        retained.put(topic, entry);
        cleaner.stored(topic, entry);
    }

    SessionRows rows() {
        return rows;
    }

    /** Reserves capacity for the topic's retained message. Returns null on success, or else the rejection. */
    @Nullable
    RefusedException reserveRetained(String topic, Charge reserved) {
        return retained.has(topic)
                ? null
                : reserve(reserved, Retained.heapBytes(topic) + SessionRows.heapBytesMax(topic));
    }

    /** Returns the number of sessions, connected or offline. */
    public int count() {
        return sessions.size();
    }
}
