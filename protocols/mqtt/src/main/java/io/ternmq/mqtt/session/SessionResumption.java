package io.ternmq.mqtt.session;

import io.ternmq.broker.request.Callback;
import io.ternmq.mqtt.topic.FilterTree;
import io.ternmq.node.pubsub.AtomicBatch;
import io.ternmq.node.pubsub.StateStore;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.memory.Charge;
import io.ternmq.shard.memory.MemoryUse;
import java.util.Base64;
import java.util.function.LongSupplier;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Brings a parked session back to the heap: creates its queue, and copies its {@link ParkedReference}s into it, in several
 * batches if there are many. The session stays parked until the last batch is committed.
 *
 * <p>The last lookup, the last batch and the registration of the subscriptions happen in one turn of the event loop. Each
 * message is therefore either found, or still pending in the router, or routed to the new queue. Event loop only.
 */
final class SessionResumption implements Callback<Boolean> {
    private static final int BATCH_COUNT = 1_024;
    private static final int REFERENCE_HEAP_BYTES = 512;

    private final SessionContext context;
    private final StateStore state;
    private final MqttSessions sessions;
    private final ParkedSessions parked;
    private final String clientId;
    private final ParkedSession session;

    private final Charge working;
    private final Callback<Boolean> callback;
    private final FilterTree<MqttSessionStore.Options> filters = new FilterTree<>();

    /** The positions still to copy, from {@link #next} on. */
    private long[] positions = {};

    private int next;
    private long fromPosition;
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
        this.callback = callback;
        this.fromPosition = session.position();
        session.row().subscriptions().forEach(options -> filters.add(TopicFilter.of(options.filter()), options));
    }

    void start() {
        parked.setBusy(clientId, true);
        AtomicBatch cleanup = state.newBatch();
        parked.deleteQueue(session, cleanup);
        state.store(cleanup, after(stored -> {
            AtomicBatch batch = state.newBatch();
            batch.createQueue(session.row().queue());
            session.entries().forEach(entry -> enqueue(Base64.getDecoder().decode(entry), batch));
            copy(batch);
        }));
    }

    private void copy(AtomicBatch batch) {
        boolean isFresh = next == positions.length;
        if (isFresh) {
            positions = parked.references(session, fromPosition);
            next = 0;
        }
        LongHashSet locations = new LongHashSet();
        for (int end = Math.min(positions.length, next + BATCH_COUNT); next < end; next++) {
            byte[] bytes = state.reads().bodyAt(ParkedReference.TOPIC, positions[next]);
            if (bytes != null) {
                offer(ParkedReference.decode(bytes), locations, batch);
            }
            fromPosition = positions[next] + 1;
        }
        boolean isLast = isFresh && next == positions.length;
        if (isLast) {
            parked.pending().forEach(reference -> offer(reference, locations, batch));
        }
        working.resize((long) Long.BYTES * positions.length
                + (long) REFERENCE_HEAP_BYTES
                        * (locations.size() + session.entries().size()));
        if (isLast) {
            finish(batch);
        } else {
            batch.createQueue(session.row().queue()); // An empty batch would not wait for the pending references.
            state.store(batch, after(stored -> copy(state.newBatch())));
        }
    }

    private void offer(ParkedReference reference, LongHashSet locations, AtomicBatch batch) {
        SubscriptionMatch match = new SubscriptionMatch();
        filters.match(reference.name(), options -> {
            if (!options.isNoLocal() || !reference.publisher().equals(clientId)) {
                match.add(options);
            }
        });
        MqttDelivery delivery =
                match.delivery(reference.location(), reference.topicId(), reference.qos(), reference.isRetained());
        if (delivery.qos() > 0 && locations.add(reference.location())) {
            enqueue(delivery.encode(), batch);
        }
    }

    private void enqueue(byte[] entry, AtomicBatch batch) {
        LongSupplier unused = batch.enqueue(session.row().queue(), entry);
        queuedCount++;
    }

    private void finish(AtomicBatch batch) {
        context.store().putSession(batch, clientId, session.row(), Integer.MAX_VALUE);
        context.store().putFlight(batch, clientId, session.flight(), session.expiresMs());
        registered =
                sessions.register(clientId, session.row(), session.flight(), queuedCount, session.expiresMs(), false);
        registered.beginRequest();
        parked.remove(clientId, session, batch, this);
    }

    private void end(boolean isResumed) {
        parked.setBusy(clientId, false);

        working.resize(0);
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
