package io.ternmq.mqtt.session;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.StateStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Parks offline sessions when they take too much heap, cycling through the client ids in order. A session stays
 * subscribed until its parking is committed, so a failure loses nothing. Event loop only.
 */
final class SessionParking {
    /** A session whose backlog or total filter length exceeds these limits is not parked. */
    private static final int ENTRIES_MAX = 1_000;

    private static final int FILTER_CHARS_MAX = 64 * 1024;

    /** The heap estimate of an offline session with its queue and rows, and of each of its subscriptions. */
    private static final int SESSION_BYTES = 2_000;

    private static final int SUBSCRIPTION_BYTES = 700;

    /** The free memory needed to resume parked sessions concurrently. */
    private static final long RESUMPTION_BYTES = 2L * 1024 * 1024;

    /**
     * Limits how many sessions being resumed from disk may do their first read concurrently. Their memory use is
     * unknown until that read ends.
     */
    private static final int UNCHARGED_COUNT_MAX = 4;

    private static final long WAIT_MS = 5;

    private final SessionContext context;
    private final StateStore state;
    private final MqttSessions sessions;
    private final ParkedSessions parked;
    private final ResidentLimit limit;

    /** The offline sessions on the heap, with their sizes. */
    private final NavigableMap<String, Long> offline = new TreeMap<>();

    /** The sessions that are waiting to be resumed from disk. */
    private final Queue<SessionResumption> resumptions = new ArrayDeque<>();

    private long offlineBytes;
    private int unchargedCount;
    private int resumptionCount;
    private String from = "";

    /** Set when an attempt moves no session to disk, and cleared by the next sweep. */
    private boolean isPaused;

    SessionParking(SessionContext context, MqttSessions sessions, ParkedSessions parked) {
        this.context = context;
        this.state = context.pubSub().state();
        this.sessions = sessions;
        this.parked = parked;
        this.limit = new ResidentLimit(context);
    }

    static long heapBytes(String clientId, Collection<String> filters) {
        long bytes = SESSION_BYTES + 8L * clientId.length();
        for (String filter : filters) {
            bytes += SUBSCRIPTION_BYTES + 6L * filter.length();
        }
        return bytes;
    }

    void addOffline(MqttSession session) {
        long bytes = heapBytes(session.clientId(), session.subscribers().keySet());
        removeOffline(session.clientId());
        offline.put(session.clientId(), bytes);
        offlineBytes += bytes;
    }

    void removeOffline(String clientId) {
        offlineBytes -= Objects.requireNonNullElse(offline.remove(clientId), 0L);
    }

    /** Call once per second. */
    void sweep() {
        isPaused = false;
        parked.sweep();
        work();
    }

    /** Begins to park sessions, if that is needed. */
    void work() {
        if (isPaused
                || parked.isRewriting()
                || parked.removeVoid(this::onStored)
                || !limit.isExceeded(offlineBytes, parked.isUsed())) {
            return;
        }
        ParkedSessions.Changes changes = parked.newChanges();
        List<MqttSession> chosen = new ArrayList<>();
        long excessBytes = offlineBytes - limit.targetBytes();
        boolean isFromStart = from.isEmpty();
        Iterator<Map.Entry<String, Long>> candidates =
                offline.tailMap(from, true).entrySet().iterator();
        while (candidates.hasNext() && excessBytes > 0 && !changes.isFull()) {
            Map.Entry<String, Long> candidate = candidates.next();
            MqttSession session = Objects.requireNonNull(sessions.resident(candidate.getKey()));
            SessionQueue queue = Objects.requireNonNull(session.queue());
            ParkedSession stored = mayPark(session, queue) ? snapshot(session, queue) : null;
            if (stored != null && changes.park(session.clientId(), stored)) {
                context.store().removeSession(changes.batch(), session.clientId(), queue.topic());
                context.store().putDroppedCount(changes.batch(), session.clientId(), queue.droppedCount());
                queue.setFrozen(true);
                session.beginRequest();
                chosen.add(session);
                excessBytes -= candidate.getValue();
            }
        }
        from = candidates.hasNext() ? candidates.next().getKey() : "";
        if (chosen.isEmpty()) {
            onStored(!isFromStart);
            return;
        }
        changes.store(isStored -> {
            for (MqttSession session : chosen) {
                session.endRequest();
                Objects.requireNonNull(session.queue()).setFrozen(false);
                if (isStored) {
                    sessions.evict(session);
                }
            }
            onStored(isStored);
        });
    }

    private void onStored(boolean mayContinue) {
        isPaused = !mayContinue;
        work();
    }

    /**
     * Returns whether the session may be moved to disk (parked). Its user must be allowed to receive every message that
     * matches its filters. Resuming a session selects the newest messages without a permission check, so forbidden
     * messages could displace allowed ones.
     */
    private boolean mayPark(MqttSession session, SessionQueue queue) {
        if (!session.isIdle()
                || !queue.isIdle()
                || queue.backlog() > ENTRIES_MAX
                || parked.isBusy(session.clientId())
                || session.subscribers().size() > MqttSessionStore.FIRST_PART_COUNT
                // A shard that is not loaded yet may hold QoS 2 packet ids of this session.
                || !context.pubSub().publisher().isLoaded()) {
            return false;
        }
        Principal user = session.user();
        long chars = 0;
        for (Subscriber subscriber : session.subscribers().values()) {
            String filter = subscriber.options().filter();
            chars += filter.length();
            if (subscriber.isShared()
                    || chars > FILTER_CHARS_MAX
                    || (subscriber.options().qos() > 0
                            && !user.mayReceivePublished(
                                    Objects.requireNonNullElse(
                                            subscriber.filter().brokerTopic(), ""),
                                    filter,
                                    session.clientId()))) {
                return false;
            }
        }
        return true;
    }

    /** Returns null if the queue cannot be read. */
    private @Nullable ParkedSession snapshot(MqttSession session, SessionQueue queue) {
        List<String> entries = new ArrayList<>();
        try {
            InFlightState flight = queue.progressFrom(state.beginOffset(queue.topic()));
            for (long offset = flight.low(); offset < queue.endOffset(); offset++) {
                byte[] entry = state.reads().body(queue.topic(), offset);
                if (entry == null) {
                    return null;
                }
                entries.add(Base64.getEncoder().encodeToString(entry));
            }
            StoredSession row = session.row(session.expiryS());
            return new ParkedSession(
                    state.reads().endPosition(),
                    context.pubSub().nowMs(),
                    session.expiresMs(),
                    entries,
                    flight.fromZero(),
                    new StoredSession(
                            row.expiryS(),
                            row.user(),
                            queue.successor(sessions.newQueue(), flight.low()),
                            row.subscriptions()));
        } catch (RejectedException unreadable) {
            return null;
        }
    }

    /**
     * Resumes or ends the client's parked session, if it has one, and then completes the callback.
     *
     * @param isKept returns true to resume the session and false to end it; may throw to reject the request
     */
    void unpark(String clientId, Predicate<ParkedSession> isKept, Callback<Boolean> callback) {
        ParkedSession stored;
        boolean resumes;
        try {
            stored = sessions.resident(clientId) != null || parked.isBusy(clientId) ? null : parked.get(clientId);
            resumes = stored != null
                    && stored.heldExpiresMs(context.pubSub()) > context.pubSub().nowMs()
                    && isKept.test(stored);
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
            return;
        }
        if (parked.isBusy(clientId)) {
            context.pubSub().later(WAIT_MS, () -> unpark(clientId, isKept, callback));
        } else if (stored == null) {
            callback.onSuccess(true);
        } else if (resumes) {
            resume(clientId, stored, callback);
        } else {
            AtomicBatch batch = state.newBatch();
            parked.deleteQueue(stored, batch);
            context.store().putDroppedCount(batch, clientId, 0);
            parked.setBusy(clientId, true);
            DroppedMessages.Cause cause =
                    stored.heldExpiresMs(context.pubSub()) > context.pubSub().nowMs()
                            ? DroppedMessages.Cause.SESSION_DELETED
                            : DroppedMessages.Cause.ofExpiry(stored.row().expiryS(), context.limits());
            Callback<Boolean> counting = callback.after(removed -> {
                parked.discards().add(clientId, stored, cause);
                callback.onSuccess(true);
            });
            parked.remove(
                    clientId,
                    stored,
                    batch,
                    new ReservationCallback<>(() -> parked.setBusy(clientId, false), counting));
        }
    }

    private void resume(String clientId, ParkedSession stored, Callback<Boolean> callback) {
        String partitionsProblem = context.account().partitionsProblem(1);
        Charge reserved = context.account().newCharge(MemoryUse.METADATA);
        if (partitionsProblem != null) {
            callback.onRejected(new RejectedException(ErrorCode.BUSY, partitionsProblem));
        } else if (!reserved.tryAdd(heapBytes(clientId, stored.filters()))) {
            callback.onRejected(RejectedException.overBudget(context.account(), MemoryUse.METADATA));
        } else {
            parked.setBusy(clientId, true);
            Runnable release = () -> {
                resumptionCount--;
                reserved.resize(0);
                startLater();
            };
            resumptions.add(
                    new SessionResumption(sessions, clientId, stored, new ReservationCallback<>(release, callback)));
            startResumptions();
        }
    }

    private void startResumptions() {
        while (!resumptions.isEmpty()
                && unchargedCount < UNCHARGED_COUNT_MAX
                && (resumptionCount == 0 || context.account().hasCapacity(MemoryUse.DELIVERIES, RESUMPTION_BYTES))) {
            resumptionCount++;
            unchargedCount++;
            resumptions.remove().start(() -> {
                unchargedCount--;
                startLater();
            });
        }
        if (!resumptions.isEmpty() && unchargedCount < UNCHARGED_COUNT_MAX) {
            context.account().limits().hit(LimitKind.MQTT_DELIVERY_MEMORY, "");
        }
    }

    private void startLater() {
        if (!resumptions.isEmpty()) {
            context.pubSub().later(0, this::startResumptions);
        }
    }
}
