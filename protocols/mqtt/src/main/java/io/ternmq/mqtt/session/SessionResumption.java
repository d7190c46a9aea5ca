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

    /** The log positions of the references found in this round. Copying continues at index {@link #next}. */
    private long[] positions = {};

    private int next;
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

    /** The deliveries read for {@code positions} up to index {@code end}, keyed by message location. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Portion(long[] positions, int end, Map<Long, MqttDelivery> deliveries) {}

    private void beginRound(AtomicBatch batch) {
        isRecentComplete = true;
        parked.pending().forEach(this::onRouted);
        long from = fromPosition;
        long to = state.endPosition();
        fromPosition = to;
        state.offload(
                reads -> {
                    long[] found = new ParkedLookup(reads, context.limits(), session.parkedMs(), from)
                            .positions(session, from);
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
        return new Portion(all, end, deliveries);
    }

    private void copy(Portion portion, AtomicBatch batch) {
        positions = portion.positions;
        next = portion.end;
        portion.deliveries.forEach((location, delivery) -> {
            recent.remove(location);
            enqueue(delivery.encode(), batch);
        });
        working.resize((long) Long.BYTES * positions.length
                + (long) REFERENCE_HEAP_BYTES
                        * (portion.deliveries.size() + session.entries().size()));
        reportFirstRead();
        if (next == positions.length && isRecentComplete) {
            finish(batch);
            return;
        }
        // Storing an empty batch would not wait for the pending references, so put one operation in the batch.
        batch.createQueue(session.row().queue());
        state.store(batch, after(stored -> {
            long[] all = positions;
            int begin = next;
            if (begin == all.length) {
                beginRound(state.newBatch());
            } else {
                state.offload(reads -> read(reads, all, begin), after(more -> copy(more, state.newBatch())));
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
        context.store().putFlight(batch, clientId, session.flight(), session.expiresMs());
        registered = sessions.register(
                clientId, session.row(), session.flight(), queuedCount, session.heldExpiresMs(context.pubSub()), false);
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
