package io.ternmq.pubsub;

import io.ternmq.broker.core.PeerShardReader;
import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.record.CommittedOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.collections.IntArrayList;

/**
 * Tails the topics that have subscribers. An MQTT topic filter selects the topic named by its first level, plus the
 * common topics of the {@link TopicMapping}. A filter that starts with a wildcard selects all application topics. For
 * persistent sessions, reading resumes after a restart at the committed offsets of the group {@link #GROUP}. Event loop
 * only.
 */
public final class LogTailers<M extends TailedMessage> {
    /** The consumer group that reads on behalf of all MQTT clients. */
    public static final String GROUP = Names.MQTT_GROUP;

    private static final int OFFSETS_PER_BATCH = 2_048;

    /**
     * A first topic level that matches no broker topic. A filter that starts with it selects only the topics shared by
     * several first levels.
     */
    private static final String NO_TOPIC = "$";

    private final PubSubContext context;
    private final StateStore store;
    private final QueueReads<M> reads;
    private final GroupStarts groupStarts;
    private final Map<String, TailedTopic> tailed = new HashMap<>();
    private final Set<String> commonTopics;
    private final SubscriptionCounts filters;

    /** The filters of persistent sessions. */
    private final SubscriptionCounts persistentFilters;

    /** The queues whose stored offset is out of date. */
    private final QueueSet dirtyQueues = new QueueSet();

    private final HomeLinks links;
    private final List<PeerShardTailer<M>> peerShards = new ArrayList<>();
    /** The ids, by name, of the application topics that {@link #announce} has already handled. */
    private final Map<String, Integer> announced = new HashMap<>();

    /** The first topic levels that stay tailed until the next restart, for offline sessions that were moved to disk. */
    private final Set<String> kept = new HashSet<>();

    private Predicate<String> isAwaited = topic -> false;
    private boolean isStoring;

    /** Where reading begins in a queue. */
    private enum Start {
        BEGIN,
        END,
        STORED
    }

    LogTailers(
            PubSubContext context,
            StateStore store,
            Set<String> commonTopics,
            GroupStarts groupStarts,
            HomeLinks links,
            TailedMessage.Decoder<M> decoder,
            TailListener<M> listener) {
        this.context = context;
        this.store = store;
        this.commonTopics = commonTopics;
        this.filters = new SubscriptionCounts(commonTopics);
        this.persistentFilters = new SubscriptionCounts(commonTopics);
        this.reads = new QueueReads<>(context, decoder, listener, this::onAdvanced);
        this.links = links;
        List<PeerShardReader> replicas = context.broker().localReplicas();
        for (int i = 0; i < Math.min(replicas.size(), links.all().size()); i++) {
            peerShards.add(new PeerShardTailer<>(
                    context, replicas.get(i), links.all().get(i), filters, decoder, listener, this::mayReadPeer));
        }
        links.onAdded(link -> {
            PeerShardReader replica =
                    context.broker().localReplicas().get(link.shard().number() - 1);
            var added = new PeerShardTailer<>(context, replica, link, filters, decoder, listener, this::mayReadPeer);
            peerShards.add(added);
            if (!filters.isEmpty()) {
                added.resume();
            }
        });
        this.groupStarts = groupStarts;
        context.catalog().addTopicListener(topic -> context.client().replies().run(() -> onTopicChanged(topic)));
        context.catalog().topics().forEach(this::announce);
    }

    /**
     * Returns whether another read of a peer shard may start. When little memory is free, only one peer shard is read
     * at a time, and the first message of that read may exceed the memory budget.
     */
    private boolean mayReadPeer() {
        return context.account().hasCapacity(MemoryUse.DELIVERIES, QueueReads.CONCURRENT_READS_FREE_BYTES_MIN)
                || peerShards.stream().noneMatch(PeerShardTailer::isReading);
    }

    /**
     * Adds changes to the batch that create the group and make it start at the end of each queue of the topic. A group
     * that has started before, or has an offset in the topic, is left unchanged.
     */
    public void startGroupAtEnd(AtomicBatch batch, String group, String topic) {
        links.update();
        groupStarts.startAtEnd(
                batch, group, topic, shard -> peerShards.get(shard - 1).endPosition());
    }

    /**
     * Returns a condition that becomes true once every message that clients have published before this call has been
     * processed.
     */
    public BooleanSupplier catchingUp() {
        List<BooleanSupplier> tests =
                peerShards.stream().map(PeerShardTailer::catchingUp).toList();
        BooleanSupplier local = reads.catchingUp();
        return () -> local.getAsBoolean() && tests.stream().allMatch(BooleanSupplier::getAsBoolean);
    }

    /** Returns whether a subscription made now would get every future message. Briefly false during startup. */
    public boolean isReady() {
        return peerShards.stream().allMatch(PeerShardTailer::isReady);
    }

    /**
     * Adds a filter and reads its messages from now on. For a persistent session, {@link #persistOffsets} must follow.
     *
     * @param isPersistent whether the session is persistent
     */
    public void addFilter(TopicFilter filter, boolean isPersistent) {
        links.update();
        boolean isCovered = (isPersistent ? persistentFilters : filters).includesAll();
        List<Topic> topics = isCovered ? List.of() : topics(filter);
        topics.forEach(this::announce);
        topics.forEach(topic ->
                tail(topic, Start.BEGIN)); // First catch up on a just-created topic for the existing subscribers.
        List<Topic> newlyPersistent = isPersistent
                ? topics.stream()
                        .filter(topic -> !persistentFilters.hasFilterOn(topic.name()))
                        .toList()
                : List.of();
        filters.add(filter);
        if (isPersistent) {
            persistentFilters.add(filter);
        }
        topics.forEach(topic -> tail(topic, Start.END));
        peerShards.forEach(PeerShardTailer::start);
        newlyPersistent.forEach(topic -> Arrays.stream(topic.queueNos()).forEach(this::onAdvanced));
    }

    /** Restores a persisted filter and resumes reading at the stored offsets. */
    public void restoreFilter(TopicFilter filter) {
        List<Topic> topics = filters.includesAll() ? List.of() : topics(filter);
        filters.add(filter);
        persistentFilters.add(filter);
        topics.forEach(topic -> tail(topic, Start.STORED));
        peerShards.forEach(PeerShardTailer::resume);
    }

    /**
     * Keeps tailing the existing topics that match a filter of a parked session (an offline session moved to disk). The
     * cost does not grow with the number of filters. For topics that are created later, see {@link #awaitTopics}.
     */
    public void keepFilter(TopicFilter filter) {
        String level = keptLevel(context.catalog(), filter);
        if (kept.add(level)) {
            addFilter(TopicFilter.of(level), true);
        }
    }

    private static String keptLevel(Catalog catalog, TopicFilter filter) {
        String topic = filter.brokerTopic();
        return topic == null
                ? TopicFilter.MULTI_LEVEL
                : catalog.topic(topic) == null ? NO_TOPIC : filter.levels().get(0);
    }

    /** Collects the filters of parked sessions on another thread, in memory that grows only with the topics. */
    public static final class KeptFilters {
        private final Catalog catalog;
        private final Map<String, Integer> earlierTopics = new HashMap<>();
        private final Set<String> levels = new LinkedHashSet<>();

        KeptFilters(Catalog catalog) {
            this.catalog = catalog;
            catalog.topics().forEach(topic -> earlierTopics.put(topic.name(), TopicDirectory.id(topic)));
        }

        public void add(TopicFilter filter) {
            levels.add(keptLevel(catalog, filter));
        }
    }

    /** Like {@link #keepFilter}, and resumes at the stored offsets. Call after {@link #awaitTopics}. */
    public void restoreKept(KeptFilters collected) {
        // A topic that was created during the collection was missing for some filters, and is not announced again.
        for (Topic topic : context.catalog().topics()) {
            if (!Objects.equals(collected.earlierTopics.get(topic.name()), TopicDirectory.id(topic))
                    && MqttRecords.isForApplications(topic.name())
                    && isAwaited.test(topic.name())) {
                collected.add(TopicFilter.of(TopicName.of(topic.name(), null)));
            }
        }
        for (String level : collected.levels) {
            if (kept.add(level)) {
                restoreFilter(TopicFilter.of(level));
            }
        }
    }

    /** @param test selects the new topics that offline sessions on disk may have subscribed to; called on any thread */
    public void awaitTopics(Predicate<String> test) {
        isAwaited = test;
        filters.alsoInPeerShards(test);
    }

    /** Starts tailing a new topic if an offline session on disk may have subscribed to it. */
    private void announce(Topic topic) {
        int id = TopicDirectory.id(topic);
        if (MqttRecords.isForApplications(topic.name())
                && !Objects.equals(announced.put(topic.name(), id), id)
                && isAwaited.test(topic.name())) {
            TopicFilter filter = TopicFilter.of(TopicName.of(topic.name(), null));
            if (kept.add(filter.toString())) {
                filters.add(filter);
                persistentFilters.add(filter);
            }
        }
    }

    public void removeFilter(TopicFilter filter, boolean isPersistent) {
        filters.remove(filter);
        if (isPersistent) {
            persistentFilters.remove(filter);
        }
        if (!filters.includesAll()) {
            String only = filter.brokerTopic();
            List<String> candidates = only == null || filters.isEmpty() ? List.copyOf(tailed.keySet()) : List.of(only);
            candidates.stream().filter(topic -> !filters.hasFilterOn(topic)).forEach(this::stopTailing);
        }
    }

    /**
     * Persists the read positions of all queues and peer shards, in one or more batches.
     *
     * @param lastChanges adds the caller's changes to the last batch, just before it is submitted
     */
    public void persistOffsets(Consumer<AtomicBatch> lastChanges, Callback<AtomicBatch> callback) {
        persistOffsets(dirtyQueues.size(), lastChanges, callback);
    }

    private void persistOffsets(int leftCount, Consumer<AtomicBatch> lastChanges, Callback<AtomicBatch> callback) {
        IntArrayList queueNos = new IntArrayList();
        List<CommittedOffset> offsets = new ArrayList<>();
        int left = leftCount;
        for (; left > 0 && !dirtyQueues.isEmpty() && offsets.size() < OFFSETS_PER_BATCH; left--) {
            int queueNo = dirtyQueues.remove();
            CommittedOffset offset = reads.offsetToPersist(queueNo);
            if (offset != null) {
                queueNos.addInt(queueNo);
                offsets.add(offset);
            }
        }
        int stillLeft = Math.min(left, dirtyQueues.size());
        AtomicBatch batch = store.newBatch();
        if (!offsets.isEmpty()) {
            batch.setOffsets(offsets);
        }
        if (stillLeft == 0) {
            peerShards.forEach(shard -> shard.checkpoint(batch));
            lastChanges.accept(batch);
        }

        store.store(batch, new Callback<>() {
            @Override
            public void onSuccess(AtomicBatch stored) {
                if (stillLeft == 0) {
                    callback.onSuccess(stored);
                } else {
                    persistOffsets(stillLeft, lastChanges, callback);
                }
            }

            @Override
            public void onRejected(RejectedException rejection) {
                queueNos.forEachInt(dirtyQueues::add);
                callback.onRejected(rejection);
            }

            @Override
            public void onUnknown(String detail) {
                callback.onUnknown(detail);
            }
        });
    }

    /**
     * Persists the read offsets that advanced without any message being routed to a persistent session. Call once per
     * second.
     */
    public void checkpoint() {
        boolean hasMoved = !dirtyQueues.isEmpty() || peerShards.stream().anyMatch(PeerShardTailer::hasAdvanced);
        if (isStoring || persistentFilters.isEmpty() || !hasMoved) {
            return;
        }
        isStoring = true;
        persistOffsets(batch -> {}, Callback.of(stored -> isStoring = false, failure -> isStoring = false));
    }

    public void close() {
        reads.close();
    }

    private void onAdvanced(int queueNo) {
        String topic = persistentFilters.isEmpty() ? null : reads.topicName(queueNo);
        if (topic != null && persistentFilters.hasFilterOn(topic)) {
            dirtyQueues.add(queueNo);
        }
    }

    private List<Topic> topics(TopicFilter filter) {
        String only = filter.brokerTopic();
        if (only == null) {
            return List.copyOf(context.catalog().topics());
        }
        return Stream.concat(Stream.of(only), commonTopics.stream())
                .map(context.catalog()::topic)
                .filter(Objects::nonNull)
                .toList();
    }

    private void stopTailing(String name) {
        TailedTopic topic = tailed.remove(name);
        for (int queueId = 0; topic != null && queueId < topic.queueCount(); queueId++) {
            reads.remove(topic.queueNo(queueId));
        }
    }

    /** A subscribed topic or partition that is not tailed yet is new, so it is read from the beginning. */
    private void onTopicChanged(String name) {
        links.update();
        Topic topic = context.catalog().topic(name);
        if (topic == null) {
            announced.remove(name);
            stopTailing(name);
        } else {
            announce(topic);
            tail(topic, Start.BEGIN);
        }
    }

    private void tail(Topic topic, Start start) {
        TailedTopic known = tailed.get(topic.name());
        if (known != null && !known.isSameAs(topic)) {
            stopTailing(topic.name());
        }
        if (!filters.hasFilterOn(topic.name())) {
            return;
        }
        TailedTopic found = tailed.computeIfAbsent(topic.name(), name -> new TailedTopic(topic));
        int knownCount = found.queueCount();
        if (knownCount < topic.queueCount()) {
            found.update(topic);
            for (int queueId = knownCount; queueId < topic.queueCount(); queueId++) {
                reads.add(found, queueId);
                begin(found, queueId, start);
            }
        }
    }

    private void begin(TailedTopic topic, int queueId, Start start) {
        long begin;
        long end;
        try {
            begin = context.messaging().firstOffset(context, context.shard(), topic.name(), queueId);
            end = context.messaging().endOffset(context, context.shard(), topic.name(), queueId);
        } catch (RejectedException deletedMeanwhile) {
            return; // The topic was deleted, and the catalog is about to report that.
        }
        if (start == Start.END || begin == end) {
            topic.offset(queueId, end);
        } else {
            topic.offset(queueId, start == Start.BEGIN ? begin : TailedTopic.STORED);
            reads.readSoon(topic.queueNo(queueId));
        }
    }
}
