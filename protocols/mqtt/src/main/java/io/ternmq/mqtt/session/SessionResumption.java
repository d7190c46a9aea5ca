package io.ternmq.mqtt.session;

import io.ternmq.mqtt.topic.FilterTree;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.LocalReads;
import io.ternmq.pubsub.StateStore;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Loads a parked session back into memory: creates its queue, and copies its {@link ParkedReference}s into it, in
 * several batches if there are many. The session stays parked until the last batch is committed.
 *
 * <p>Reader threads find and read the references, in rounds that each end at a log position. Meanwhile the event loop
 * collects the references that were pending in the router when the round began, or are routed later. The collected
 * references go into the last batch, in the same event loop task that registers the subscriptions, so no message is
 * missed. If there are too many, another round finds them in the log. Event loop only.
 */
final class SessionResumption implements Callback<Boolean> {
    private static final int BATCH_COUNT = 1_024;
    private static final int SCANNED_COUNT = 16 * BATCH_COUNT;
    private static final int RECENT_COUNT_MAX = 4_096;
    private static final int RECENT_COUNT_MAX_WHILE_FULL = 32;
    private static final int REFERENCE_HEAP_BYTES = 512;

    private final SessionContext context;
    private final StateStore state;
    private final MqttSessions sessions;
    private final ParkedSessions parked;
    private final String clientId;
    private final ParkedSession session;

    private final Charge working;
    private final Callback<Boolean> callback;
    private final FilterTree<SubscriptionOptions> filters = new FilterTree<>();

    /** Recently routed deliveries, keyed by message location. This round's log lookup may miss them. */
    private final Map<Long, MqttDelivery> recent = new LinkedHashMap<>();

    private final Charge recentCharge;
    private boolean isRecentComplete;

    private long fromPosition;
    private @Nullable Runnable onFirstRead;
    private long queuedCount;
    private @Nullable MqttSession registered;

    SessionResumption(MqttSessions sessions, String clientId, ParkedSession session, Callback<Boolean> callback) {
        this.context = sessions.context();
        this.state = context.pubSub().state();
        this.sessions = sessions;
        this.parked = sessions.parked();
        this.clientId = clientId;
        this.session = session;

        this.working = context.account().newCharge(MemoryUse.DELIVERIES);
        this.recentCharge = context.account().newCharge(MemoryUse.DELIVERIES);
        this.callback = callback;
        this.fromPosition = session.position();
    }

    /** @param charged called after the first read, when the memory use of this resumption is known */
    void start(Runnable charged) {
        onFirstRead = charged;
        session.row().subscriptions().forEach(options -> filters.add(TopicFilter.of(options.filter()), options));
        session.queueingFilters().forEach(filter -> parked.resuming().add(TopicFilter.of(filter), this));
        AtomicBatch cleanup = state.newBatch();
        parked.deleteQueue(session, cleanup);
        state.store(cleanup, after(stored -> {
            AtomicBatch batch = state.newBatch();
            batch.createQueue(session.row().queue());
            session.entries().forEach(entry -> enqueue(Base64.getDecoder().decode(entry), batch));
            beginRound(batch);
        }));
    }

    /**
     * A part of a round.
     *
     * @param deliveries by message location
     * @param heldBytes the heap that the rest of the round needs
     * @param rest reads the next part; null after the last
     */
    private record Portion(
            Map<Long, MqttDelivery> deliveries,
            long heldBytes,
            @Nullable Function<LocalReads, Portion> rest) {}

    private void beginRound(AtomicBatch batch) {
        isRecentComplete = true;
        parked.pending().forEach(this::onRouted);
        long from = fromPosition;
        long to = state.endPosition();
        fromPosition = to;
        state.offload(
                reads -> {
                    var lookup = new ParkedLookup(reads, context.limits(), session.sinceMs(), from);
                    long[] found = lookup.positions(session, from);
                    if (!lookup.isComplete()) {
                        return scan(reads, reads.offsetBefore(ParkedReference.TOPIC, from), from, to);
                    }
                    int end = Arrays.binarySearch(found, to);
                    return read(reads, Arrays.copyOf(found, end < 0 ? -end - 1 : end), 0);
                },
                after(portion -> copy(portion, batch)));
    }

    /** Runs on a reader thread. */
    private Portion read(LocalReads reads, long[] all, int begin) {
        Map<Long, MqttDelivery> deliveries = new LinkedHashMap<>();
        int end = Math.min(all.length, begin + BATCH_COUNT);
        for (int i = begin; i < end; i++) {
            byte[] bytes = reads.bodyAt(ParkedReference.TOPIC, all[i]);
            if (bytes != null) {
                offer(ParkedReference.decode(bytes), deliveries);
            }
        }
        return new Portion(
                deliveries, (long) Long.BYTES * all.length, end == all.length ? null : more -> read(more, all, end));
    }

    /** Reads the references of all sessions in order, because this one's positions would not fit into memory. */
    private Portion scan(LocalReads reads, long offset, long from, long to) {
        Map<Long, MqttDelivery> deliveries = new LinkedHashMap<>();
        long queueEnd = reads.endOffset(ParkedReference.TOPIC);
        long end = offset;
        for (; end < queueEnd && end - offset < SCANNED_COUNT && deliveries.size() < BATCH_COUNT; end++) {
            LocalReads.Entry entry = reads.entry(ParkedReference.TOPIC, end);
            if (entry != null && entry.position() >= to) {
                return new Portion(deliveries, 0, null);
            } else if (entry != null && entry.position() >= from) {
                offer(ParkedReference.decode(entry.body()), deliveries);
            }
        }
        long next = end;
        return new Portion(deliveries, 0, next >= queueEnd ? null : more -> scan(more, next, from, to));
    }

    private void copy(Portion portion, AtomicBatch batch) {
        Function<LocalReads, Portion> rest = portion.rest;
        portion.deliveries.forEach((location, delivery) -> {
            recent.remove(location);
            enqueue(delivery.encode(), batch);
        });
        working.resize(portion.heldBytes
                + (long) REFERENCE_HEAP_BYTES
                        * (portion.deliveries.size() + session.entries().size()));
        reportFirstRead();
        if (rest == null && isRecentComplete) {
            finish(batch);
            return;
        }
        // Storing an empty batch would not wait for the pending references, so put one operation in the batch.
        batch.createQueue(session.row().queue());
        state.store(batch, after(stored -> {
            if (rest == null) {
                beginRound(state.newBatch());
            } else {
                state.offload(rest, after(more -> copy(more, state.newBatch())));
            }
        }));
    }

    private void reportFirstRead() {
        Runnable charged = onFirstRead;
        onFirstRead = null;
        if (charged != null) {
            charged.run();
        }
    }

    /** Collects a reference whose storage is not confirmed yet. The same reference may be passed more than once. */
    void onRouted(ParkedReference reference) {
        if (!isRecentComplete) {
            return;
        }
        offer(reference, recent);
        recentCharge.resize((long) REFERENCE_HEAP_BYTES * recent.size());
        if (recent.size() > RECENT_COUNT_MAX
                || (recent.size() > RECENT_COUNT_MAX_WHILE_FULL
                        && !context.account().hasCapacity(MemoryUse.DELIVERIES, REFERENCE_HEAP_BYTES))) {
            isRecentComplete = false;
            recent.clear();
            recentCharge.resize(0);
        }
    }

    /** Thread-safe, because the filters do not change. */
    private void offer(ParkedReference reference, Map<Long, MqttDelivery> deliveries) {
        SubscriptionMatch match = new SubscriptionMatch();
        filters.match(reference.name(), options -> {
            if (!options.isNoLocal() || !reference.publisher().equals(clientId)) {
                match.add(options);
            }
        });
        MqttDelivery delivery =
                match.delivery(reference.location(), reference.topicId(), reference.qos(), reference.isRetained());
        if (delivery.qos() > 0) {
            deliveries.putIfAbsent(reference.location(), delivery);
        }
    }

    private void enqueue(byte[] entry, AtomicBatch batch) {
        batch.enqueue(session.row().queue(), entry);
        queuedCount++;
    }

    private void finish(AtomicBatch batch) {
        isRecentComplete = false;
        recent.values().forEach(delivery -> enqueue(delivery.encode(), batch));
        context.store().putSession(batch, clientId, session.row(), Integer.MAX_VALUE);
        long sinceMs = session.waitingSinceMs(context.pubSub());
        context.store().putFlight(batch, clientId, session.flight(), sinceMs, session.expiresMs());
        registered = sessions.register(
                clientId,
                session.row(),
                session.flight(),
                queuedCount,
                sinceMs,
                session.heldExpiresMs(context.pubSub()),
                false);
        registered.beginRequest();
        parked.remove(clientId, session, batch, this);
    }

    private void end(boolean isResumed) {
        parked.setBusy(clientId, false);
        session.queueingFilters().forEach(filter -> parked.resuming().remove(TopicFilter.of(filter), this));
        working.resize(0);
        recentCharge.resize(0);
        reportFirstRead();
        if (registered != null) {
            registered.endRequest();
            if (!isResumed) {
                sessions.evict(registered);
            }
        }
    }

    @Override
    public void onSuccess(Boolean stored) {
        end(true);
        callback.onSuccess(true);
    }

    @Override
    public void onRejected(RejectedException rejection) {
        end(false);
        callback.onRejected(rejection);
    }

    @Override
    public void onUnknown(String detail) {
        end(false);
        callback.onUnknown(detail);
    }
}
