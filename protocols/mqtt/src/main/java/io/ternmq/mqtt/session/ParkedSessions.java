package io.ternmq.mqtt.session;

import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.mqtt.topic.FilterSketch;
import io.ternmq.mqtt.topic.FilterTree;
import io.ternmq.protocol.legacy.LegacyFlag;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.LogTailers;
import io.ternmq.pubsub.LoggingCallback;
import io.ternmq.pubsub.PagedMap;
import io.ternmq.pubsub.QueuedTopics;
import io.ternmq.pubsub.StateStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The offline sessions that are only on disk, in a {@link PagedMap} by client id. The heap holds an approximate summary
 * (sketch) of their filters, which tells the router whether a message needs a {@link ParkedReference}.
 *
 * <p>When a parked session is resumed or discarded, the row {@code unparked/CLIENT} marks its entry as invalid (void),
 * which saves a page write. Event loop only.
 */
final class ParkedSessions {
    static final StateType<Boolean> UNPARKED =
            StateType.of(StateKind.MQTT_UNPARKED, Boolean.class, new LegacyFlag("1"));
    private static final int KEYS_MAX = 64;
    private static final int VOID_COUNT_MAX = 2_000;
    private static final int PAGES_PER_STEP = 16;

    /** The minimum interval between scans of the sessions. It grows by this much per 1,000 pages on disk. */
    private static final long SCAN_INTERVAL_MS = 60_000;

    private final SessionContext context;
    private final StateStore state;
    private final LogTailers<?> tailers;
    private final PagedMap pages;
    private final Charge charge;
    private final ParkedDiscards discards;

    /** The client ids whose entries in the pages are stale, because the session was resumed or discarded. */
    private final NavigableSet<String> voided;

    /** The client ids that are being parked, resumed or removed. */
    private final Set<String> busy = new HashSet<>();

    /** The references that the router has begun to store, and whose storage is not confirmed yet. */
    private final Set<ParkedReference> pending = new LinkedHashSet<>();

    private final FilterTree<SessionResumption> resuming = new FilterTree<>();

    private volatile FilterSketch sketch;

    /** The new summary of topic filters that the running scan builds from the sessions on disk; null between scans. */
    private @Nullable FilterSketch nextSketch;

    private boolean isUsed;

    /** True if a page of sessions could not be read, so that their topic filters are missing from the summary. */
    private boolean isIncomplete;

    private boolean isRewriting;
    /** Whether a session has left since the last scan began, so that {@link #subscriptions} may hold too much. */
    private boolean hasLeavers;

    private long firstExpiryMs;
    private long nextScanMs;
    private boolean isScanUrgent;
    private WaitingSubscriptions subscriptions;

    /** Rebuilt with {@link #nextSketch}, so that sessions that have ended hold nothing. */
    private @Nullable WaitingSubscriptions nextSubscriptions;

    private long subscriptionCount;
    private long expiredCount;

    ParkedSessions(SessionContext context, LogTailers<?> tailers, ParkedSummary stored) {
        this.context = context;
        this.state = context.pubSub().state();
        this.tailers = tailers;
        this.discards = new ParkedDiscards(context);
        this.pages = stored.pages;
        this.charge = context.account().newCharge(MemoryUse.METADATA);
        this.voided = stored.voided;
        this.sketch = stored.sketch;
        this.subscriptions = stored.subscriptions;
        this.firstExpiryMs = stored.firstExpiryMs;
        this.subscriptionCount = stored.subscriptionCount;
    }

    /** Call once, in the event loop task that restores the other sessions. */
    void restore(ParkedSummary stored) {
        if (pages.pageCount() == 0) {
            return;
        }
        use();
        if (stored.unreadable != null) {
            onUnreadable(stored.unreadable);
            stored.filters.add(TopicFilter.of(TopicFilter.MULTI_LEVEL));
        }
        tailers.restoreKept(stored.filters);
        charge();
        AtomicBatch repairs = state.newBatch();
        stored.replaced.forEach(clientId -> repairs.put(UNPARKED.key(clientId), true));
        state.store(repairs, new LoggingCallback<>("the end of replaced sessions"));
    }

    private void onUnreadable(RejectedException unreadable) {
        isIncomplete = true;
        context.warnings().warn("session page", "Some offline MQTT sessions cannot be resumed: " + unreadable.detail());
    }

    private void use() {
        if (!isUsed) {
            isUsed = true;
            tailers.awaitTopics(topic -> sketch.mayHaveFirstLevel(TopicName.of(topic, null)));
        }
    }

    /** Registers the session's filters, so that references to matching messages are stored from now on. */
    private void watch(String clientId, ParkedSession session) {
        QueuedTopics.Holder holder = holder(clientId, session);
        for (String text : session.queueingFilters()) {
            TopicFilter filter = TopicFilter.of(text);
            sketch.add(filter);
            if (nextSketch != null) {
                nextSketch.add(filter);
            }
            tailers.keepFilter(filter);
            subscriptions.add(session.row().user(), filter, holder);
            if (nextSubscriptions != null) {
                nextSubscriptions.add(session.row().user(), filter, holder);
            }
        }
        firstExpiryMs = Math.min(firstExpiryMs, session.expiresMs());
        charge();
    }

    private QueuedTopics.Holder holder(String clientId, ParkedSession session) {
        return new QueuedTopics.Holder(clientId, session.waitingSinceMs(context.pubSub()));
    }

    private void charge() {
        charge.resize(sketch.heapBytes() + (nextSketch == null ? 0 : nextSketch.heapBytes()));
    }

    /** Returns what parked sessions subscribe to, or did since the last scan. */
    WaitingSubscriptions subscriptions() {
        return subscriptions;
    }

    boolean isUsed() {
        return isUsed;
    }

    long count() {
        return pages.count() - voided.size();
    }

    long subscriptionCount() {
        return subscriptionCount;
    }

    long expiredCount() {
        return expiredCount;
    }

    boolean isBusy(String clientId) {
        return busy.contains(clientId);
    }

    void setBusy(String clientId, boolean isBusy) {
        if (isBusy) {
            busy.add(clientId);
        } else {
            busy.remove(clientId);
        }
    }

    PagedMap pages() {
        return pages;
    }

    /** Returns whether {@link #get} can be called without loading the client's page. */
    boolean isKnown(String clientId) {
        return voided.contains(clientId) || pages.isLoaded(clientId);
    }

    /**
     * Returns the client's parked session, which may have expired, or null. It must be {@linkplain #isKnown known}.
     *
     * @throws RejectedException if its page cannot be read
     */
    @Nullable
    ParkedSession get(String clientId) {
        String text = voided.contains(clientId) ? null : pages.get(clientId);
        return text == null ? null : ParkedSession.parse(text);
    }

    /**
     * Returns the sessions of one loaded page, starting at the given client id.
     *
     * @throws RejectedException if that page cannot be read
     */
    PagedMap.Slice<ParkedSession> from(String clientId) {
        NavigableMap<String, ParkedSession> sessions = new TreeMap<>();
        pages.from(clientId).entries().forEach((id, text) -> {
            if (!voided.contains(id)) {
                sessions.put(id, ParkedSession.parse(text));
            }
        });
        return new PagedMap.Slice<>(sessions, pages.nextPage(clientId));
    }

    /**
     * Returns the index keys under which to store a reference to the message; empty if no parked session subscribes to
     * it.
     */
    long[] keys(ApplicationMessage message) {
        long[] keys = sketch.match(message.topic(), KEYS_MAX);
        return keys.length > KEYS_MAX || isIncomplete ? new long[] {ParkedReference.ANY_KEY} : keys;
    }

    /** Called when the router begins to store a reference. */
    void onRouted(ParkedReference reference) {
        pending.add(reference);
        resuming.match(reference.name(), resumption -> resumption.onRouted(reference));
    }

    void onStored(ParkedReference reference) {
        pending.remove(reference);
    }

    /** Returns a live view of the references whose storage is not confirmed yet. It must not be modified. */
    Set<ParkedReference> pending() {
        return pending;
    }

    /** Returns the sessions being resumed from disk, by topic filter. Each adds and removes its own entries. */
    FilterTree<SessionResumption> resuming() {
        return resuming;
    }

    /** Stores the batch and removes the parked session atomically. */
    void remove(String clientId, ParkedSession session, AtomicBatch batch, Callback<Boolean> callback) {
        batch.putForClient(UNPARKED.key(clientId), true);
        state.store(batch, callback.after(stored -> {
            voided.add(clientId);
            hasLeavers = true;
            subscriptionCount -= session.row().subscriptions().size();
            callback.onSuccess(true);
        }));
    }

    ParkedDiscards discards() {
        return discards;
    }

    boolean isRewriting() {
        return isRewriting;
    }

    /** Must not be called while {@link #isRewriting}. */
    Changes newChanges() {
        return new Changes();
    }

    /** A batch of changes to the pages. The affected clients are marked busy until the batch is stored. */
    final class Changes {
        private final PagedMap.Rewrite rewrite = pages.rewrite();
        private final AtomicBatch batch = state.newBatch();
        private final List<String> clientIds = new ArrayList<>();
        private final List<String> reserved = new ArrayList<>();
        private final Map<String, ParkedSession> expired = new HashMap<>();
        private long addedSubscriptions;

        AtomicBatch batch() {
            return batch;
        }

        boolean isFull() {
            return rewrite.isFull() || batch.bytes() > 512 * 1024;
        }

        /**
         * Begins to park a session whose entries have yet to be read. From now on, references to its messages are
         * stored, and {@link #store} must follow.
         *
         * @return false if its page cannot be read
         */
        boolean reserve(String clientId, ParkedSession session, long entriesBytes) {
            if (!rewrite.reserve(clientId, clientId.length() + session.text().length() + entriesBytes)) {
                return false;
            }
            isRewriting = true;
            busy.add(clientId);
            reserved.add(clientId);
            use();
            watch(clientId, session);
            return true;
        }

        /** Adds a reserved session. */
        void park(String clientId, ParkedSession session) {
            var _ = put(clientId, session.text());
            addedSubscriptions += session.row().subscriptions().size();
        }

        private boolean put(String clientId, @Nullable String text) {
            if (!rewrite.put(clientId, text)) {
                return false;
            }
            if (voided.contains(clientId)) {
                batch.remove(UNPARKED.key(clientId));
            }
            return clientIds.add(clientId);
        }

        void store(Consumer<Boolean> next) {
            isRewriting = true;
            busy.addAll(clientIds);
            rewrite.store(batch, new BackgroundStep(isStored -> {
                isRewriting = false;
                reserved.forEach(busy::remove);
                clientIds.forEach(busy::remove);
                if (isStored) {
                    clientIds.forEach(voided::remove);
                    subscriptionCount += addedSubscriptions;
                    expiredCount += expired.size();
                    expired.forEach((clientId, session) -> discards.add(
                            clientId,
                            session,
                            DroppedMessages.Cause.ofExpiry(session.row().expiryS(), context.limits())));
                }
                next.accept(isStored);
            }));
        }
    }

    boolean hasManyVoid() {
        return voided.size() > VOID_COUNT_MAX;
    }

    /** Returns the keys whose pages {@link #removeVoid} needs. */
    Stream<String> voidPages() {
        return pages.pagesFrom("", voided::ceiling);
    }

    /** Removes the first invalid entries, as far as their pages are loaded. */
    void removeVoid(Consumer<Boolean> next) {
        Changes changes = new Changes();
        for (String clientId : voided) {
            if (changes.isFull() || !pages.isLoaded(clientId)) {
                break;
            }
            var _ = changes.put(clientId, null);
        }
        changes.store(isStored -> next.accept(isStored && !changes.clientIds.isEmpty()));
    }

    /** Ends the holds of removed sessions without the usual delay, because they may block a topic. */
    void scanSoon() {
        isScanUrgent = hasLeavers;
    }

    /** Begins a search for expired sessions and ended holds if one is due. Call once per second. */
    void sweep() {
        pages.releaseAbandoned();
        long nowMs = context.pubSub().nowMs();
        boolean isDue = isScanUrgent || (nowMs >= nextScanMs && (hasLeavers || nowMs >= firstExpiryMs));
        if (isDue && nextSketch == null && !isRewriting) {
            hasLeavers = false;
            isScanUrgent = false;
            nextSketch = new FilterSketch();
            nextSubscriptions = new WaitingSubscriptions();
            firstExpiryMs = Long.MAX_VALUE;
            scan("");
        }
    }

    private void scan(String from) {
        pages.loadAhead(pages.pagesFrom(from).limit(PAGES_PER_STEP), () -> scanLoaded(from));
    }

    private void scanLoaded(String from) {
        if (isRewriting || discards.isBusy()) {
            context.pubSub().later(1, () -> scan(from));
            return;
        }
        FilterSketch rebuilt = Objects.requireNonNull(nextSketch);
        WaitingSubscriptions remaining = Objects.requireNonNull(nextSubscriptions);
        long nowMs = context.pubSub().nowMs();
        Changes changes = new Changes();
        String next = from;
        for (int i = 0; i < PAGES_PER_STEP && next != null && pages.isLoaded(next) && !changes.isFull(); i++) {
            try {
                from(next).entries().forEach((clientId, session) -> {
                    long expiresMs = session.heldExpiresMs(context.pubSub());
                    if (expiresMs <= nowMs && !busy.contains(clientId) && changes.put(clientId, null)) {
                        changes.expired.put(clientId, session);
                        changes.addedSubscriptions -=
                                session.row().subscriptions().size();
                        deleteQueue(session, changes.batch);
                        context.store().putDroppedCount(changes.batch, clientId, 0);
                    } else {
                        for (String text : session.queueingFilters()) {
                            TopicFilter filter = TopicFilter.of(text);
                            rebuilt.add(filter);
                            remaining.add(session.row().user(), filter, holder(clientId, session));
                        }
                        firstExpiryMs = Math.min(firstExpiryMs, expiresMs);
                    }
                });
            } catch (RejectedException unreadable) {
                onUnreadable(unreadable);
            }
            next = pages.nextPage(next);
        }
        String rest = next;
        changes.store(isStored -> {
            if (!isStored) {
                firstExpiryMs = nowMs;
            }
            if (rest == null) {
                sketch = rebuilt;
                nextSketch = null;
                subscriptions = isIncomplete ? subscriptions : remaining;
                nextSubscriptions = null;
                nextScanMs = nowMs + SCAN_INTERVAL_MS * (1 + pages.pageCount() / 1_000);
            } else {
                context.pubSub().later(1, () -> scan(rest));
            }
            charge();
        });
    }

    /** Deletes the queue that an interrupted resumption has left behind, if any. */
    void deleteQueue(ParkedSession session, AtomicBatch batch) {
        if (context.pubSub().topics().queueCount(session.row().queue()) > 0) {
            batch.deleteQueue(session.row().queue());
        }
    }
}
