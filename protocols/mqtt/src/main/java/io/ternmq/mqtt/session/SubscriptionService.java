package io.ternmq.mqtt.session;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.TopicDirectory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Adds subscriptions to sessions, and removes them. Event loop only. */
public final class SubscriptionService {
    private static final long WAIT_MS = 100;
    private static final int WAITS_MAX = 100;
    private static final long TAIL_WAIT_MS = 2;
    private static final int TAIL_WAITS_MAX = 250;

    private static final int REFERENCES_PER_BATCH = 512;
    private static final int REFERENCE_HEAP_BYTES = 512;

    /** The heap estimate of a new group, its retry topic and its offsets in a typical topic. */
    private static final int GROUP_HEAP_BYTES = 4_096;

    private static final int OFFSET_HEAP_BYTES = 16;

    private final SessionContext context;
    private final PubSub pubSub;
    private final MqttSessions sessions;

    public SubscriptionService(MqttSessions sessions) {
        this.context = sessions.context();
        this.pubSub = context.pubSub();
        this.sessions = sessions;
    }

    /**
     * Adds or replaces subscriptions. They receive every message published after the callback completes.
     *
     * @param callback receives one string per filter: empty if granted, or else the limit that was exceeded
     */
    public void subscribe(MqttSession session, List<SubscriptionRequest> all, Callback<List<String>> callback) {
        awaitTail(sessions.tailers().catchingUp(), TAIL_WAITS_MAX, () -> subscribe(session, all, callback, WAITS_MAX));
    }

    /** Loads the first pages of retained messages beforehand, so that those precede live ones in the session's queue. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private void start(MqttSession session, List<SubscriptionRequest> all, Callback<List<String>> callback) {
        Stream<String> pages = all.stream()
                .filter(requested -> session.isPersistent()
                        && requested.qos() > 0
                        && requested.retainHandling() != SubscriptionRequest.RetainHandling.NEVER)
                .flatMap(requested ->
                        new RetainedMatches(sessions.retained(), requested.options(), topic -> true).pages());
        SessionConnection asking = session.connection();
        BooleanSupplier isAwaited = () -> session.connection() == asking && sessions.isActive(session);
        sessions.retained().pages().loadAhead(pages, isAwaited, () -> {
            if (isAwaited.getAsBoolean()) {
                new Request(session, callback).start(all);
            } else {
                callback.onUnknown("the connection has ended");
            }
        });
    }

    /**
     * Waits until routing has caught up with the log, so that a new subscription does not get messages that were
     * acknowledged before the SUBSCRIBE. The wait is limited, so such messages can still arrive if routing lags badly.
     */
    private void awaitTail(BooleanSupplier isCaughtUp, int waitsLeft, Runnable next) {
        if (waitsLeft == 0 || isCaughtUp.getAsBoolean()) {
            next.run();
        } else {
            pubSub.later(TAIL_WAIT_MS, () -> awaitTail(isCaughtUp, waitsLeft - 1, next));
        }
    }

    private void subscribe(
            MqttSession session, List<SubscriptionRequest> all, Callback<List<String>> callback, int waitsLeft) {
        if (!sessions.isActive(session)) {
            callback.onUnknown("the session has ended");
        } else if (sessions.abandoned().keep(all)
                && sessions.tailers().isReady()
                && (waitsLeft == 0 || !pubSub.publisher().isLoading())) {
            start(session, all, callback);
        } else if (waitsLeft == 0) {
            callback.onRejected(new RejectedException(
                    ErrorCode.BUSY, "this node has not opened all shards yet; try again in a moment"));
        } else {
            pubSub.later(WAIT_MS, () -> subscribe(session, all, callback, waitsLeft - 1));
        }
    }

    /** Removes subscriptions. The result says, for each filter in order, whether it existed. */
    public void unsubscribe(MqttSession session, List<String> filters, Callback<List<Boolean>> callback) {
        List<Boolean> existed = new ArrayList<>();
        for (String filter : filters) {
            Subscriber before = session.subscribers().remove(filter);
            existed.add(before != null);
            if (before != null) {
                sessions.unregister(before);
            }
        }
        AtomicBatch batch = pubSub.state().newBatch();
        sessions.putRow(session, batch);
        sessions.store(batch, callback.after(stored -> callback.onSuccess(existed)));
    }

    private static Predicate<String> mayReceive(Principal user, String clientId) {
        return topic ->
                user.mayUseAll() || user.mayReceivePublished(TopicName.of(topic).topic(), topic, clientId);
    }

    /** The state of one SUBSCRIBE packet until its response. */
    private final class Request implements Callback<AtomicBatch> {
        private final MqttSession session;
        private final Callback<List<String>> callback;
        private final Charge rowReserve = context.account().newCharge(MemoryUse.METADATA);
        private final Charge retainedReserve = context.account().newCharge(MemoryUse.DELIVERIES);
        private final List<String> rejections = new ArrayList<>();
        private final List<Subscriber> added = new ArrayList<>();
        private final Map<String, Subscriber> shared = new LinkedHashMap<>();
        private final Queue<RetainedMatches> queuedMatches = new ArrayDeque<>();
        private final AtomicBatch groups = pubSub.state().newBatch();
        private long filterChars;
        private boolean hasReplaced;

        Request(MqttSession session, Callback<List<String>> callback) {
            this.session = session;
            this.callback = callback;
            this.filterChars = session.subscribers().keySet().stream()
                    .mapToLong(String::length)
                    .sum();
        }

        void start(List<SubscriptionRequest> all) {
            session.beginRequest();
            for (SubscriptionRequest requested : all) {
                if (!sessions.isActive(
                        session)) { // The client was too slow for its retained messages and was disconnected.
                    onUnknown("the session has ended");
                    return;
                }
                try {
                    add(requested);
                    rejections.add("");
                } catch (RejectedException rejection) {
                    // One packet can produce thousands of identical strings.
                    rejections.add(rejection.detail().intern());
                }
            }
            sessions.store(groups, after(stored -> storeSession()));
        }

        private void add(SubscriptionRequest requested) {
            Subscriber before = session.subscribers().get(requested.filter());
            Subscriber subscriber = new Subscriber(session, requested.options());
            if (before == null) {
                admit(subscriber);
            }
            boolean wantsRetained = !subscriber.isShared()
                    && (requested.retainHandling() == SubscriptionRequest.RetainHandling.ALWAYS
                            || (requested.retainHandling() == SubscriptionRequest.RetainHandling.WHEN_NEW
                                    && before == null));

            if (subscriber.isShared()) {
                startGroup(subscriber);
            } else {
                sessions.tailers().addFilter(subscriber.filter(), session.isPersistent());
            }
            session.subscribers().put(requested.filter(), subscriber);
            sessions.subscriptions().add(subscriber);
            if (before == null) {
                added.add(subscriber);
                filterChars += requested.filter().length();
            } else {
                hasReplaced = true;
                sessions.unregister(before);
            }
            if (wantsRetained) {
                deliverRetained(subscriber.options());
            }
        }

        private void admit(Subscriber subscriber) {
            String filter = subscriber.options().filter();
            if (session.subscribers().size() >= context.limits().subscriptionsMax()) {
                throw context.limitReached(
                        LimitKind.MQTT_SUBSCRIPTIONS,
                        session.clientId(),
                        "subscriptions of one client",
                        context.limits().subscriptionsMax());
            }
            if (filterChars + filter.length() > context.limits().filterCharsMax()) {
                throw context.limitReached(
                        LimitKind.MQTT_FILTERS_LENGTH,
                        session.clientId(),
                        "characters in the filters of one client",
                        context.limits().filterCharsMax());
            }
            long storedBytes = (session.isPersistent() ? MqttSessionStore.heapBytesMax(filter) : 0)
                    + (subscriber.isShared() ? groupBytes(subscriber) : 0);
            MemoryUse use = Subscriptions.useOf(session);
            SessionConnection connection = session.connection();
            Owner owner = connection == null ? Owner.SERVER : connection.owner();
            long bytes = Subscriptions.heapBytesMax(subscriber) + (session.isPersistent() ? storedBytes : 0);
            if (!context.account().admits(use, owner, bytes)) {
                throw RejectedException.overBudget(context.account(), use, owner);
            }
            if (!rowReserve.tryAdd(owner, storedBytes)) {
                throw RejectedException.overBudget(context.account(), MemoryUse.METADATA, owner);
            }
        }

        private long groupBytes(Subscriber subscriber) {
            SharedFilter filter = SharedFilter.of(subscriber.options().filter());
            TopicDirectory topics = pubSub.topics();
            return topics.hasGroup(filter.group())
                    ? 0
                    : GROUP_HEAP_BYTES + (long) OFFSET_HEAP_BYTES * topics.queueCount(filter.topic(pubSub.mapping()));
        }

        /**
         * Starts the group at the end of the topic, but only if the group has no members. If it has members, a
         * partition without an offset was created after they subscribed, and must be read from the beginning.
         */
        private void startGroup(Subscriber subscriber) {
            SharedFilter filter = SharedFilter.of(subscriber.options().filter());
            shared.put(subscriber.options().filter(), subscriber);
            if (!sessions.subscriptions().hasMembers(filter.group())) {
                sessions.tailers().startGroupAtEnd(groups, filter.group(), filter.topic(pubSub.mapping()));
            }
        }

        private void deliverRetained(SubscriptionOptions options) {
            Principal user = session.user();
            String clientId = session.clientId();
            RetainedMatches matches = new RetainedMatches(sessions.retained(), options, mayReceive(user, clientId));
            if (matches.isEmpty()) {
                return;
            }
            if (session.isPersistent() && options.qos() > 0) {
                queuedMatches.add(matches);
            } else {
                session.deliver(MqttDelivery.placeholder(matches), pubSub.nowMs());
            }
        }

        private void storeSession() {
            if (!session.isPersistent()) {
                joinGroups();
                return;
            }
            Map<MqttDelivery, LongSupplier> references = new LinkedHashMap<>();
            sessions.tailers()
                    .persistOffsets(
                            batch -> {
                                sessions.putRow(session, hasReplaced ? Integer.MAX_VALUE : added.size(), batch);
                                addReferences(batch, references);
                            },
                            after(stored -> {
                                added.clear(); // The subscriptions are persisted and must no longer be rolled back.
                                onReferencesStored(references);
                            }));
        }

        /**
         * Adds the next matching retained messages to the session's queue, as part of the batch. Adds only one if
         * memory is short.
         */
        private void addReferences(AtomicBatch batch, Map<MqttDelivery, LongSupplier> references) {
            String queue = Objects.requireNonNull(session.queue()).topic();
            int countMax = context.account()
                            .hasCapacity(MemoryUse.DELIVERIES, (long) REFERENCE_HEAP_BYTES * REFERENCES_PER_BATCH)
                    ? REFERENCES_PER_BATCH
                    : 1;
            int slices = 0;
            while (references.size() < countMax
                    && slices < RetainedMatches.SLICES_PER_POLL
                    && !queuedMatches.isEmpty()) {
                RetainedMatches matches = queuedMatches.element();
                for (MqttDelivery delivery : matches.poll(countMax - references.size())) {
                    references.put(delivery, batch.enqueue(queue, delivery.encode()));
                }
                slices += matches.sliceCount();
                if (!matches.isEmpty()) {
                    break;
                }
                queuedMatches.remove();
            }
            retainedReserve.resize((long) REFERENCE_HEAP_BYTES * references.size());
        }

        private void onReferencesStored(Map<MqttDelivery, LongSupplier> references) {
            references.forEach((delivery, reference) -> {
                if (reference.getAsLong() >= 0) {
                    session.stored(delivery.at(reference.getAsLong()));
                }
            });
            if (queuedMatches.isEmpty() || !sessions.isActive(session)) {
                joinGroups();
            } else {
                pubSub.later(0, () -> queuedMatches.element().load(session.keepsConnection(), this::storeReferences));
            }
        }

        private void storeReferences() {
            if (queuedMatches.element().needsPage()) {
                onUnknown("the connection has ended");
                return;
            }
            AtomicBatch batch = pubSub.state().newBatch();
            Map<MqttDelivery, LongSupplier> nextReferences = new LinkedHashMap<>();
            addReferences(batch, nextReferences);
            sessions.store(batch, after(stored -> onReferencesStored(nextReferences)));
        }

        private void joinGroups() {
            for (Subscriber subscriber : shared.values()) {
                if (session.subscribers().get(subscriber.options().filter()) == subscriber) {
                    session.joinShared(subscriber);
                }
            }
            onSuccess(groups);
        }

        @Override
        public void onSuccess(AtomicBatch stored) {
            release();
            callback.onSuccess(rejections);
        }

        /** Rolls back the subscriptions, because they were not persisted. */
        @Override
        public void onRejected(RejectedException rejection) {
            for (Subscriber subscriber : added) {
                Subscriber current = sessions.isActive(session)
                        ? session.subscribers().remove(subscriber.options().filter())
                        : null;
                if (current != null) {
                    sessions.unregister(current);
                }
            }
            release();
            callback.onRejected(rejection);
        }

        @Override
        public void onUnknown(String detail) {
            release();
            callback.onUnknown(detail);
        }

        private void release() {
            session.endRequest();
            rowReserve.resize(0);
            retainedReserve.resize(0);
        }
    }
}
