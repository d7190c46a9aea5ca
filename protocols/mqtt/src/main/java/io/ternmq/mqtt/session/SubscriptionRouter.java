package io.ternmq.mqtt.session;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.TailListener;
import io.ternmq.pubsub.TailSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Routes messages to the sessions whose subscriptions match. QoS 0 messages, and all messages for non-persistent
 * sessions, are delivered directly. For the other messages, a reference is first appended to the session's queue.
 * References are stored atomically with the router's read position in the topic, so a crash does not queue a message
 * twice.
 */
final class SubscriptionRouter implements TailListener<ApplicationMessage> {
    /** After routing this many bytes of deliveries and payloads, the router yields to client I/O. */
    private static final long TURN_BYTES_MAX = 1024 * 1024;

    /** The heap size of a reference until it is stored. */
    private static final int REFERENCE_HEAP_BYTES = 512;

    private static final long REFERENCES_BYTES_MAX = 2 * 1024 * 1024;

    private static final long BATCH_BYTES_MAX = 4 * 1024 * 1024;
    private static final long RETRY_MS = 500;

    private final PubSub pubSub;
    private final SessionContext context;
    private final Subscriptions subscriptions;
    private final Supplier<ParkedSessions> parked;
    private final RetainRequests retainRequests;

    /** The sessions whose subscriptions the last matched message would have reached, had their rights remained. */
    private Set<MqttSession> revoked = Set.of();

    private long referenceBytes;

    /** @param parked supplies the parked sessions; not called until the first message is routed */
    SubscriptionRouter(
            SessionContext context,
            Subscriptions subscriptions,
            Supplier<ParkedSessions> parked,
            RetainRequests retainRequests) {
        this.retainRequests = retainRequests;
        this.parked = parked;
        this.pubSub = context.pubSub();
        this.context = context;
        this.subscriptions = subscriptions;
    }

    private record QueuedReference(MqttSession session, MqttDelivery delivery, ApplicationMessage message) {}

    /** A message reference for parked sessions, with the keys of their filters. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record KeyedReference(ParkedReference reference, long[] keys) {}

    @Override
    public void onMessages(TailSource from, List<ApplicationMessage> messages, Runnable next) {
        // Look up the topic ids now, because routing may pause, and a topic may be deleted and recreated during the
        // pause.
        int[] topicIds = new int[messages.size()];
        for (int i = 0; i < topicIds.length; i++) {
            topicIds[i] = isLikePrevious(messages, i)
                    ? topicIds[i - 1]
                    : context.topicIds().of(messages.get(i));
        }
        retainRequests.apply(messages, () -> route(from, messages, topicIds, 0, next));
    }

    private static boolean isLikePrevious(List<ApplicationMessage> messages, int index) {
        return index > 0 && messages.get(index).sharesEnvelopeWith(messages.get(index - 1));
    }

    private void route(TailSource from, List<ApplicationMessage> messages, int[] topicIds, int begin, Runnable next) {
        if (context.memory().isTight()
                || (referenceBytes > 0 && !context.account().hasCapacity(MemoryUse.DELIVERIES, REFERENCES_BYTES_MAX))) {
            context.account().limits().hit(LimitKind.MQTT_DELIVERY_MEMORY, "");
            pubSub.later(DeliveryMemory.RETRY_MS, () -> route(from, messages, topicIds, begin, next));
            return;
        }
        List<QueuedReference> references = new ArrayList<>();
        List<ApplicationMessage> delivered = new ArrayList<>();
        List<KeyedReference> forParked = new ArrayList<>();
        ParkedSessions parkedSessions = parked.get();
        Set<MqttSession> touched = new LinkedHashSet<>();
        long nowMs = pubSub.nowMs();
        long bytes = 0;
        long newReferenceBytes = 0;
        int at = begin;
        Map<MqttSession, SubscriptionMatch> matches = Map.of();
        while (at < messages.size() && bytes < TURN_BYTES_MAX && newReferenceBytes < REFERENCES_BYTES_MAX) {
            int topicId = topicIds[at];
            // The previous message's matches can be reused: subscriptions do not change during this loop, and the
            // outbox checks permissions again.
            boolean needsMatching = at == begin || !isLikePrevious(messages, at);
            ApplicationMessage message = messages.get(at++);
            matches = needsMatching ? matches(message) : matches;
            if (message.qos() > 0 && !revoked.isEmpty()) {
                revoked.forEach(session -> session.reportDropped(1, DroppedMessages.Cause.NOT_AUTHORIZED));
            }
            long bytesBefore = bytes;
            if (message.qos() > 0 && parkedSessions.isUsed()) {
                long[] keys = parkedSessions.keys(message);
                if (keys.length > 0) {
                    ParkedReference reference = ParkedReference.of(message, topicId);
                    forParked.add(new KeyedReference(reference, keys));
                    parkedSessions.onRouted(reference);
                    newReferenceBytes += REFERENCE_HEAP_BYTES
                            + 3L
                                    * (reference.name().length()
                                            + reference.publisher().length())
                            + 16L * keys.length;
                }
            }
            for (Map.Entry<MqttSession, SubscriptionMatch> match : matches.entrySet()) {
                MqttSession session = match.getKey();
                MqttDelivery delivery =
                        match.getValue().delivery(message.location(), topicId, message.qos(), message.isRetained());
                if (delivery.qos() > 0 && session.isPersistent()) {
                    references.add(new QueuedReference(session, delivery, message));
                    session.beginRequest();
                    newReferenceBytes += REFERENCE_HEAP_BYTES + 2L * Integer.BYTES * delivery.identifiers().length;
                } else {
                    session.deliver(delivery, nowMs);
                    if (needsMatching) {
                        touched.add(session);
                    }
                    bytes += delivery.heapBytes();
                }
            }
            if (bytes > bytesBefore) {
                delivered.add(message);
                bytes += message.heldBytes();
            }
        }
        context.cache().lend(delivered, () -> touched.forEach(MqttSession::pump));
        if (anyHasWaiting(touched)) {
            delivered.forEach(context.cache()::put);
        }
        int end = at;
        Runnable continuation =
                end == messages.size() ? next : () -> pubSub.later(0, () -> route(from, messages, topicIds, end, next));
        if (references.isEmpty() && forParked.isEmpty()) {
            continuation.run();
        } else {
            long chargedBytes = newReferenceBytes;
            chargeReferences(chargedBytes);
            store(from, messages.get(end - 1), forParked, references, 0, () -> {
                chargeReferences(-chargedBytes);
                continuation.run();
            });
        }
    }

    private static boolean anyHasWaiting(Set<MqttSession> sessions) {
        for (MqttSession session : sessions) {
            if (session.hasWaiting()) {
                return true;
            }
        }
        return false;
    }

    private void chargeReferences(long bytes) {
        referenceBytes += bytes;
        context.account().charge(MemoryUse.DELIVERIES, bytes);
    }

    private void cache(QueuedReference reference) {
        if (reference.session.connection() != null && context.cache().get(reference.message.location()) == null) {
            context.cache().put(reference.message);
        }
    }

    private Map<MqttSession, SubscriptionMatch> matches(ApplicationMessage message) {
        Map<MqttSession, SubscriptionMatch> matches = new LinkedHashMap<>(2);
        revoked = Set.of();
        subscriptions.match(message.topic(), subscriber -> {
            MqttSession session = subscriber.session();
            boolean isEcho = subscriber.options().isNoLocal() && message.isPublishedBy(session.clientId());
            if (isEcho) {
                return;
            }
            // The outbox checks again. This check keeps out the messages from before a right was granted.
            Principal user = session.user();
            if (user.mayReceivePublished(message.brokerTopic(), message.topic(), session.clientId())) {
                matches.computeIfAbsent(session, missing -> new SubscriptionMatch())
                        .add(subscriber.options());
            } else if (subscriber.options().qos() > 0 && isRevoked(subscriber, user)) {
                revoked = revoked.isEmpty() ? new HashSet<>() : revoked;
                revoked.add(session);
            }
        });
        return matches;
    }

    /** Returns whether the subscription would be rejected now. A filter that is wider than its rights loses nothing. */
    private static boolean isRevoked(Subscriber subscriber, Principal user) {
        return !user.maySubscribe(
                subscriber.filter().brokerTopic(),
                subscriber.options().filter(),
                subscriber.session().clientId());
    }

    /**
     * Stores references in the session queues. One message can have more references than fit in one shard command. The
     * references are then stored in several batches, and the router's read position is stored with the last batch. A
     * crash between batches queues that message twice for some sessions, but loses nothing.
     */
    private void store(
            TailSource from,
            ApplicationMessage last,
            List<KeyedReference> forParked,
            List<QueuedReference> all,
            int begin,
            Runnable next) {
        AtomicBatch batch = pubSub.state().newBatch();
        if (!forParked.isEmpty()) {
            batch.createQueue(ParkedReference.TOPIC);
        }
        for (KeyedReference keyed : forParked) {
            batch.enqueue(ParkedReference.TOPIC, keyed.reference.encode(), keyed.keys);
        }
        List<LongSupplier> stored = new ArrayList<>();
        while (begin + stored.size() < all.size() && batch.bytes() < BATCH_BYTES_MAX) {
            QueuedReference reference = all.get(begin + stored.size());
            stored.add(batch.enqueue(
                    Objects.requireNonNull(reference.session.queue()).topic(), reference.delivery.encode()));
        }
        int end = begin + stored.size();
        List<QueuedReference> references = all.subList(begin, end);
        if (end == all.size()) {
            from.checkpointAfter(last, batch);
        }
        pubSub.state().store(batch, new Callback<>() {
            @Override
            public void onSuccess(AtomicBatch committed) {
                forParked.forEach(keyed -> parked.get().onStored(keyed.reference));
                Set<MqttSession> touched = new LinkedHashSet<>();
                for (int i = 0; i < references.size(); i++) {
                    QueuedReference reference = references.get(i);
                    reference.session.endRequest();
                    long offset = stored.get(i).getAsLong();
                    // A negative offset means that the session ended before the reference was stored.
                    if (offset >= 0) {
                        reference.session.stored(reference.delivery.at(offset));
                        Objects.requireNonNull(reference.session.queue()).holdFrom(reference.message.storedMs());
                        touched.add(reference.session);
                        cache(reference);
                    }
                }
                touched.forEach(MqttSession::pump);
                if (end == all.size()) {
                    next.run();
                } else {
                    store(from, last, List.of(), all, end, next);
                }
            }

            @Override
            public void onRejected(RejectedException rejection) {
                pubSub.later(RETRY_MS, () -> store(from, last, forParked, all, begin, next));
            }

            @Override
            public void onUnknown(String detail) {
                // The log has failed. The next start recovers from its contents.
            }
        });
    }
}
