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
import io.ternmq.pubsub.StateStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The offline sessions that are only on disk, in a {@link PagedMap} by client id. The heap holds an approximate summary
 * (sketch) of their filters, which tells the router whether a message needs a {@link ParkedReference}.
 *
 * <p>When a parked session is resumed or discarded, the row {@code unparked/CLIENT} marks its entry as invalid (void),
 * which saves a page write. Event loop only.
 */
final class ParkedSessions {
    private static final StateType<Boolean> UNPARKED =
            StateType.of(StateKind.MQTT_UNPARKED, Boolean.class, new LegacyFlag("1"));
    private static final int KEYS_MAX = 64;
    private static final int VOID_COUNT_MAX = 2_000;
    private static final int PAGES_PER_STEP = 16;

    /** The minimum interval between scans for expired sessions. It grows by this much per 1,000 pages on disk. */
    private static final long SCAN_INTERVAL_MS = 60_000;

    private final SessionContext context;
    private final StateStore state;
    private final LogTailers<?> tailers;
    private final PagedMap pages;
    private final Charge charge;
    private final ParkedDiscards discards;

    /** The client ids whose entries in the pages are stale, because the session was resumed or discarded. */
    private final NavigableSet<String> voided = new TreeSet<>();

    /** The client ids that are being parked, resumed or removed. */
    private final Set<String> busy = new HashSet<>();

    /** The references that the router has begun to store, and whose storage is not confirmed yet. */
    private final Set<ParkedReference> pending = new LinkedHashSet<>();

    private final FilterTree<SessionResumption> resuming = new FilterTree<>();

    private volatile FilterSketch sketch = new FilterSketch();

    /** The new summary of topic filters that the running scan builds from the sessions on disk; null between scans. */
    private @Nullable FilterSketch nextSketch;

    private boolean isUsed;

    /** True if a page of sessions could not be read, so that their topic filters are missing from the summary. */
    private boolean isIncomplete;

    private boolean isRewriting;
    private long firstExpiryMs = Long.MAX_VALUE;
    private long nextScanMs;
    private long firstParkedMs = Long.MAX_VALUE;
    private final Set<String> topics = new HashSet<>();
    private long subscriptionCount;
    private long expiredCount;

    ParkedSessions(SessionContext context, LogTailers<?> tailers) {
        this.context = context;
        this.state = context.pubSub().state();
        this.tailers = tailers;
        this.discards = new ParkedDiscards(context);
        this.pages = state.openMap("sessions");
        this.charge = context.account().newCharge(MemoryUse.METADATA);
        state.table().keys(UNPARKED).forEach(key -> voided.add(key.name(0)));
    }

    /**
     * Reads all pages. Call once, in the event loop task that restores the other sessions.
     *
     * @param isResident tests whether a client has a session in memory
     */
    void restore(Predicate<String> isResident) {
        AtomicBatch repairs = state.newBatch();
        for (String from = pages.pageCount() == 0 ? null : ""; from != null; from = pages.nextPage(from)) {
            use();
            try {
                pages.from(from).entries().forEach((clientId, text) -> {
                    // The entry on disk is stale if an older server version, which ignores these entries, has created a
                    // new session for this client.
                    if (isResident.test(clientId) && voided.add(clientId)) {
                        repairs.put(UNPARKED.key(clientId), true);
                    }
                    if (!voided.contains(clientId)) {
                        ParkedSession session = ParkedSession.parse(text);
                        watch(session, true);
                        subscriptionCount += session.row().subscriptions().size();
                    }
                });
            } catch (RejectedException unreadable) {
                onUnreadable(unreadable);
                tailers.keepFilter(TopicFilter.of(TopicFilter.MULTI_LEVEL), true);
            }
        }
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
    private void watch(ParkedSession session, boolean isRestored) {
        for (String text : session.queueingFilters()) {
            TopicFilter filter = TopicFilter.of(text);
            sketch.add(filter);
            if (nextSketch != null) {
                nextSketch.add(filter);
            }
            tailers.keepFilter(filter, isRestored);
            QueueRetention.add(filter, topics);
        }
        firstParkedMs = Math.min(firstParkedMs, session.parkedMs());
        firstExpiryMs = Math.min(firstExpiryMs, session.expiresMs());
        charge();
    }

    private void charge() {
        charge.resize(sketch.heapBytes() + (nextSketch == null ? 0 : nextSketch.heapBytes()));
    }

    /** Returns the topics that parked sessions subscribe to, or did since the start. Do not modify the set. */
    Set<String> topics() {
        return topics;
    }

    long firstParkedMs() {
        return firstParkedMs;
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

    /**
     * Returns the client's parked session, which may have expired, or null.
     *
     * @throws RejectedException if its page cannot be read
     */
    @Nullable
    ParkedSession get(String clientId) {
        String text = voided.contains(clientId) ? null : pages.get(clientId);
        return text == null ? null : ParkedSession.parse(text);
    }

    /**
     * Returns the sessions of one on-disk page, starting at the given client id.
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
        private final Map<String, ParkedSession> expired = new HashMap<>();
        private long addedSubscriptions;

        AtomicBatch batch() {
            return batch;
        }

        boolean isFull() {
            return rewrite.isFull() || batch.bytes() > 512 * 1024;
        }

        boolean park(String clientId, ParkedSession session) {
            if (!put(clientId, session.text())) {
                return false;
            }

            use();
            watch(session, false);
            addedSubscriptions += session.row().subscriptions().size();
            return true;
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

    /** Removes invalid entries if there are too many. Returns whether the removal has started. */
    boolean removeVoid(Consumer<Boolean> next) {
        if (voided.size() <= VOID_COUNT_MAX) {
            return false;
        }
        Changes changes = new Changes();
        for (Iterator<String> ids = voided.iterator(); ids.hasNext() && !changes.isFull(); ) {
            boolean unused = changes.put(ids.next(), null);
        }
        changes.store(isStored -> next.accept(isStored && !changes.clientIds.isEmpty()));
        return true;
    }

    /** Begins a search for expired sessions if one is due. Call once per second. */
    void sweep() {
        if (nextSketch == null && !isRewriting && context.pubSub().nowMs() >= Math.max(firstExpiryMs, nextScanMs)) {
            nextSketch = new FilterSketch();
            firstExpiryMs = Long.MAX_VALUE;
            scan("");
        }
    }

    private void scan(String from) {
        if (isRewriting || discards.isBusy()) {
            context.pubSub().later(1, () -> scan(from));
            return;
        }
        FilterSketch rebuilt = Objects.requireNonNull(nextSketch);
        long nowMs = context.pubSub().nowMs();
        Changes changes = new Changes();
        String next = from;
        for (int i = 0; i < PAGES_PER_STEP && next != null && !changes.isFull(); i++) {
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
                        session.queueingFilters().forEach(filter -> rebuilt.add(TopicFilter.of(filter)));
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
