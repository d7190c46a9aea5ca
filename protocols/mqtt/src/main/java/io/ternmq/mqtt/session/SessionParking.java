package io.ternmq.mqtt.session;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.LocalReads;
import io.ternmq.pubsub.StateStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parks offline sessions when they take too much heap, cycling through the client ids in order. A session stays
 * subscribed until its parking is committed, so a failure loses nothing. Event loop only.
 */
final class SessionParking {
    /** A session whose backlog or total filter length exceeds these limits is not parked. */
    private static final int ENTRIES_MAX = 1_000;

    /** The size of a queue's entry in a page, with room for a few subscription identifiers. */
    private static final int ENTRY_BYTES = 40;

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

    private boolean isLoading;

    /**
     * A session as it was when its parking began. Later messages reach it by {@link ParkedReference}.
     *
     * @param stored lacks the entries, which are at the offsets from {@code begin} to before {@code end}
     */
    private record Snapshot(
            MqttSession session, ParkedSession stored, String queue, long begin, long end, long droppedCount) {
        long entriesBytes() {
            return ENTRY_BYTES * Math.max(0, end - begin);
        }
    }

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
        if (isPaused || isLoading || parked.isRewriting()) {
            return;
        }
        if (parked.hasManyVoid()) {
            load(parked.voidPages(), () -> parked.removeVoid(this::onStored));
        } else if (limit.isExceeded(offlineBytes, parked.isUsed())) {
            load(parked.pages().pagesFrom(from, offline::ceilingKey), this::park);
        }
    }

    private void load(Stream<String> clientIds, Runnable rewrite) {
        isLoading = true;
        parked.pages().loadAhead(clientIds, () -> {
            isLoading = false;
            if (!parked.isRewriting()) {
                rewrite.run();
            }
        });
    }

    private void park() {
        ParkedSessions.Changes changes = parked.newChanges();
        List<Snapshot> chosen = new ArrayList<>();
        long excessBytes = offlineBytes - limit.targetBytes();
        boolean isFromStart = from.isEmpty();
        boolean hasFailed = false;
        Map.Entry<String, Long> candidate = offline.ceilingEntry(from);
        for (;
                candidate != null && excessBytes > 0 && !changes.isFull();
                candidate = offline.higherEntry(candidate.getKey())) {
            MqttSession session = Objects.requireNonNull(sessions.resident(candidate.getKey()));
            SessionQueue queue = Objects.requireNonNull(session.queue());
            if (!mayPark(session, queue)) {
                continue;
            }
            if (!parked.pages().isLoaded(session.clientId())) {
                break;
            }
            Snapshot snapshot = snapshot(session, queue);
            if (snapshot != null && changes.reserve(session.clientId(), snapshot.stored, snapshot.entriesBytes())) {
                queue.setFrozen(true);
                session.beginRequest();
                chosen.add(snapshot);
                excessBytes -= candidate.getValue();
            } else {
                hasFailed = true;
            }
        }
        from = candidate == null ? "" : candidate.getKey();
        if (chosen.isEmpty()) {
            onStored(!hasFailed && excessBytes > 0 && (candidate != null || !isFromStart));
        } else if (chosen.stream().allMatch(snapshot -> snapshot.entriesBytes() == 0)) {
            store(changes, chosen, Collections.nCopies(chosen.size(), Optional.of(List.of())));
        } else {
            state.offload(
                    reads -> readEntries(reads, chosen),
                    Callback.of(
                            entries -> store(changes, chosen, entries), failure -> store(changes, chosen, List.of())));
        }
    }

    /** Runs on a reader thread. Leaves out the last sessions if the entries are larger than estimated. */
    private static List<Optional<List<String>>> readEntries(LocalReads reads, List<Snapshot> chosen) {
        List<Optional<List<String>>> all = new ArrayList<>();
        long bytesLeft = chosen.stream().mapToLong(Snapshot::entriesBytes).sum();
        for (int i = 0; i < chosen.size() && bytesLeft >= 0; i++) {
            Optional<List<String>> entries = readEntries(reads, chosen.get(i));
            bytesLeft -=
                    entries.orElse(List.of()).stream().mapToLong(String::length).sum();
            all.add(entries);
        }
        return all;
    }

    /** Returns nothing if the queue cannot be read. */
    private static Optional<List<String>> readEntries(LocalReads reads, Snapshot snapshot) {
        List<String> entries = new ArrayList<>();
        try {
            for (long offset = snapshot.begin; offset < snapshot.end; offset++) {
                byte[] entry = reads.body(snapshot.queue, offset);
                if (entry == null) {
                    return Optional.empty();
                }
                entries.add(Base64.getEncoder().encodeToString(entry));
            }
            return Optional.of(entries);
        } catch (RejectedException unreadable) {
            return Optional.empty();
        }
    }

    /** @param entries of the first chosen sessions; a session without them stays on the heap */
    private void store(ParkedSessions.Changes changes, List<Snapshot> chosen, List<Optional<List<String>>> entries) {
        List<MqttSession> written = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            Snapshot snapshot = chosen.get(i);
            String clientId = snapshot.session.clientId();
            entries.get(i).ifPresent(queued -> {
                changes.park(clientId, snapshot.stored.with(queued));
                context.store().removeSession(changes.batch(), clientId, snapshot.queue);
                context.store().putDroppedCount(changes.batch(), clientId, snapshot.droppedCount);
                written.add(snapshot.session);
            });
        }
        changes.store(isStored -> {
            for (Snapshot snapshot : chosen) {
                snapshot.session.endRequest();
                Objects.requireNonNull(snapshot.session.queue()).setFrozen(false);
            }
            if (isStored) {
                written.forEach(sessions::evict);
            }
            onStored(isStored && !written.isEmpty());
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

    /** Returns null if the shard has stopped or lacks the queue. */
    private @Nullable Snapshot snapshot(MqttSession session, SessionQueue queue) {
        try {
            InFlightState flight = queue.progressFrom(state.beginOffset(queue.topic()));
            StoredSession row = session.row(session.expiryS());
            var stored = new ParkedSession(
                    state.endPosition(),
                    queue.waitingSinceMs(context.pubSub().nowMs()),
                    true,
                    session.expiresMs(),
                    List.of(),
                    flight.fromZero(),
                    new StoredSession(
                            row.expiryS(),
                            row.user(),
                            queue.successor(sessions.newQueue(), flight.low()),
                            row.subscriptions()));
            return new Snapshot(session, stored, queue.topic(), flight.low(), queue.endOffset(), queue.droppedCount());
        } catch (RejectedException unreadable) {
            return null;
        }
    }

    /**
     * Resumes or ends the client's parked session, if it has one, and then completes the callback.
     *
     * @param isAwaited false once the client has left, which ends any wait
     * @param isKept returns true to resume the session and false to end it; may throw to reject the request
     */
    void unpark(
            String clientId, BooleanSupplier isAwaited, Predicate<ParkedSession> isKept, Callback<Boolean> callback) {
        Runnable retry = () -> {
            if (isAwaited.getAsBoolean()) {
                unpark(clientId, isAwaited, isKept, callback);
            } else {
                callback.onUnknown("the connection has ended");
            }
        };
        if (parked.isBusy(clientId)) {
            context.pubSub().later(WAIT_MS, retry);
            return;
        }
        boolean isResident = sessions.resident(clientId) != null;
        if (!isResident && !parked.isKnown(clientId)) {
            parked.pages().load(clientId, isAwaited, retry);
            return;
        }
        ParkedSession stored;
        boolean resumes;
        try {
            stored = isResident ? null : parked.get(clientId);
            resumes = stored != null
                    && stored.heldExpiresMs(context.pubSub()) > context.pubSub().nowMs()
                    && isKept.test(stored);
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
            return;
        }
        if (stored == null) {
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
