package io.ternmq.broker.admin;

import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.Owed;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.StorageUse;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.BoundedDeletion;
import io.ternmq.broker.core.StoreTimes;
import io.ternmq.broker.traffic.Meter;
import io.ternmq.broker.traffic.Traffic;
import io.ternmq.log.index.Holes;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.attribute.CleanupPolicy;
import io.ternmq.protocol.attribute.MessageType;
import io.ternmq.protocol.attribute.RetentionAliases;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.legacy.PartitionFormula;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.ShardStats;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.command.TopicDeletion;
import io.ternmq.shard.command.TopicTotals;
import io.ternmq.shard.compaction.MessageSizes;
import io.ternmq.shard.retention.Purge;
import io.ternmq.shard.retention.WaitingTopics;
import io.ternmq.shard.state.Settings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Lists, describes, creates, updates and deletes topics. Admin threads only. */
public final class Topics implements TopicAdmin {

    /** A quota must not overlook rare large messages, so each of its samples has this many offsets instead of one. */
    private static final int QUOTA_SAMPLE_OFFSETS = 512;

    /** A purge reads this much of the index to tell messages from gaps. Further offsets count as messages. */
    private static final long GAP_SEARCH_OFFSETS_MAX = 10_000_000;

    /** How often a bounded deletion counts again, because messages with a delay level have arrived since its count. */
    private static final int COUNTS_MAX = 100;

    private final ShardAccess shard;
    private final Backlog backlog;
    private final Members members;
    private final DelayLevelCounts delayLevels;

    Topics(ShardAccess shard, Backlog backlog, Members members, DelayLevelCounts delayLevels) {
        this.delayLevels = delayLevels;
        this.members = members;
        this.shard = shard;
        this.backlog = backlog;
    }

    static Purpose purpose(String topic) {
        if (Names.isShardedTopic(topic)) {
            return Purpose.NORMAL;
        }
        if (topic.startsWith(Names.DEAD_LETTER_PREFIX)) {
            return Purpose.DEAD_LETTERS;
        }
        return Names.isRetryTopic(topic) ? Purpose.RETRY : Purpose.SYSTEM;
    }

    @Override
    public Page<TopicView> list(Selection selection, Sort sort, Page.Request page) {
        String text = selection.text().toLowerCase(Locale.ROOT);
        Collection<Topic> topics = shard.visibleTopics()
                .filter(topic -> selection.all() || purpose(topic.name()) == Purpose.NORMAL)
                .filter(topic -> topic.name().toLowerCase(Locale.ROOT).contains(text))
                .toList();
        Backlog.Snapshot waiting = backlog.recent();
        Page<Topic> found = switch (sort) {
            case NAME -> Page.byName(topics, Topic::name, page);
            case RATE -> Page.byValue(topics, topic -> sent(topic).minute().messagesPerSecond(), Topic::name, page);
            case MESSAGES -> Page.byValue(topics, shard::messageCount, Topic::name, page);
            case WAITING -> Page.byValue(topics, topic -> waiting.ofTopic(topic.name()), Topic::name, page);
        };
        return found.map(topic -> view(topic, isInOtherShards(topic) ? 0 : partitionCount(topic), waiting));
    }

    private boolean isInOtherShards(Topic topic) {
        return shard.broker().isOutsidePartitionMap(topic.name()) && shard.messageCount(topic) == 0;
    }

    @Override
    public TopicView get(String name) {
        return view(shard.topic(name), backlog.recent());
    }

    public TopicConfig config(String name) {
        return shard.topic(name).config();
    }

    /** Returns the configuration of all topics, sorted by name. */
    public List<TopicConfig> configs() {
        return shard.catalog().topics().stream()
                .map(Topic::config)
                .sorted(Comparator.comparing(TopicConfig::name))
                .toList();
    }

    /** Returns the configuration of the application topics, sorted by name. */
    public List<TopicConfig> ofApplications() {
        return configs().stream()
                .filter(topic -> purpose(topic.name()) == Purpose.NORMAL)
                .toList();
    }

    @Override
    public Page<PartitionView> partitions(String name, Page.Request page) {
        Topic topic = shard.topic(name);
        if (isInOtherShards(topic)) {
            return new Page<>(List.of(), null);
        }
        int from = page.after().isEmpty() ? 0 : lastPartition(page.after(), topic) + 1;
        int count = Math.max(topic.partitionCount(), shard.readableQueues(topic));
        int to = Math.min(from + page.limit(), count);
        StoreTimes times = new StoreTimes(shard.shard(), shard.scratch());
        return new Page<>(
                IntStream.range(from, Math.max(from, to))
                        .mapToObj(queueId -> partition(topic, queueId, times))
                        .toList(),
                to < count ? Integer.toString(to - 1) : null);
    }

    private PartitionView partition(Topic topic, int queueId, StoreTimes times) {
        QueueIndex queues = shard.queues();
        int queueNo = topic.queueNo(queueId);
        long begin = queues.minOffset(queueNo);
        long end = queues.maxOffset(queueNo);
        return new PartitionView(
                queueId,
                begin,
                end,
                Math.max(0, end - begin),
                queueId < topic.readQueues(),
                queueId < topic.writeQueues(),
                instant(times.first(queueNo)),
                instant(times.last(queueNo)),
                shard.label(),
                shard.partitionNumber(topic.name(), queueId));
    }

    @Override
    public List<TopicGroup> groups(String name) {

        return backlog.recent().byTopic().getOrDefault(shard.topic(name).name(), List.of()).stream()
                .sorted(Comparator.comparing(Owed::group))
                .map(lag ->
                        new TopicGroup(lag.group(), members.consumerCount(lag.group()), lag.lag(), lag.ageMs() / 1_000))
                .toList();
    }

    @Override
    public TopicView create(String name, Change change) {
        return create(name, change, StateCommands::createTopic);
    }

    @Override
    public TopicView createWithTotal(String name, int partitions, Change change) {
        return create(name, change, (config, outcome) -> TopicTotals.create(config, partitions, outcome));
    }

    @Override
    public TopicView createWithMap(String name, int partitions, String map) {
        return create(name, Change.NONE, (config, outcome) -> TopicTotals.create(config, partitions, map, outcome));
    }

    @Override
    public String partitionMap(String name) {
        return PartitionFormula.text(
                shard.broker().partitionMap(shard.topic(name).name()));
    }

    @Override
    public TopicView growToTotal(String name, int partitions) {
        return view(
                shard.<Topic>changeTopic(name, outcome -> TopicTotals.grow(name, partitions, outcome)),
                backlog.recent());
    }

    @Override
    public TopicView putWithTotal(String name, int partitions, Change change) {
        Topic existing = shard.find(name);
        TopicConfig config = config(name, existing == null ? null : existing.config(), change);
        requireQuorum(config);
        Topic topic = shard.changeTopic(
                name,
                outcome -> StateCommand.write(outcome, decision -> TopicTotals.put(decision, config, partitions)));
        return view(topic, backlog.recent());
    }

    private TopicView create(
            String name,
            Change change,
            BiFunction<TopicConfig, Outcome<Optional<Topic>>, StateCommand<Optional<Topic>>> command) {
        if (shard.find(name) != null) {
            throw alreadyExists(name);
        }
        TopicConfig config = config(name, null, change);
        requireNoSystemTopic(name);
        requireQuorum(config);
        // The shard checks again, because another request may have created the topic since.
        Optional<Topic> created = shard.createTopic(name, outcome -> command.apply(config, outcome));
        return view(created.orElseThrow(() -> alreadyExists(name)), backlog.recent());
    }

    private static RejectedException alreadyExists(String name) {
        return AdminErrors.illegal("name: " + name + " (expected: one that does not exist yet)");
    }

    @Override
    public TopicView put(String name, Change change) {
        Topic existing = shard.find(name);
        return view(set(config(name, existing == null ? null : existing.config(), change)), backlog.recent());
    }

    @Override
    public TopicView update(String name, Change change) {
        return put(shard.topic(name).name(), change);
    }

    @Override
    public Settings settings(String name) {
        return settings(config(name));
    }

    @Override
    public List<Settings> allSettings() {
        return configs().stream().map(Topics::settings).toList();
    }

    static Settings settings(TopicConfig topic) {
        return new Settings(
                topic.name(),
                topic.readQueues(),
                topic.writeQueues(),
                topic.permission(),
                topic.ordered(),
                topic.attributes());
    }

    @Override
    public void replace(Settings topic) {
        set(config(topic));
    }

    static TopicConfig config(Settings topic) {
        return new TopicConfig(
                topic.name(),
                topic.readQueues(),
                topic.writeQueues(),
                topic.permission(),
                topic.ordered(),
                topic.attributes());
    }

    /** Creates or replaces a topic's whole configuration and returns the result. Durable on return. */
    public TopicConfig put(TopicConfig config) {
        return set(config).config();
    }

    private Topic set(TopicConfig config) {
        requireNoSystemTopic(config.name());
        requireQuorum(config);
        return shard.changeTopic(config.name(), outcome -> StateCommands.putTopic(config, outcome));
    }

    private void requireQuorum(TopicConfig config) {
        String key = TopicSetting.MIN_INSYNC_REPLICAS.key();
        String value = config.attributes().get(key);
        Topic existing = shard.find(config.name());
        if (value == null
                || (existing != null
                        && value.equals(existing.config().attributes().get(key)))) {
            return;
        }
        String problem = TopicSetting.quorumProblem(
                value, shard.broker().replicas().followers().size() + 1);
        if (problem != null) {
            throw AdminErrors.illegal(problem);
        }
    }

    private static void requireNoSystemTopic(String name) {
        if (Names.isSystemTopic(name)) {
            throw AdminErrors.illegal("topic: " + name + " (expected: one that is not a system topic)");
        }
    }

    private static TopicConfig config(String name, @Nullable TopicConfig existing, Change change) {
        TopicConfig base = existing == null ? TopicConfig.of(name, PARTITIONS_DEFAULT) : existing;
        Map<String, String> attributes = new TreeMap<>(base.attributes());
        if (change.attributes() != null) {
            RetentionAliases.clearChanged(attributes, change.attributes()::containsKey);
            change.attributes().forEach((key, value) -> put(attributes, key, value));
        }
        if (change.type() != null) {
            put(attributes, TopicSetting.MESSAGE_TYPE.key(), type(change.type()));
        }
        if (change.compacted() != null
                && change.compacted() != CleanupPolicy.of(attributes).compacts()) {
            put(
                    attributes,
                    TopicSetting.CLEANUP_POLICY.key(),
                    change.compacted() ? CleanupPolicy.COMPACTION.name() : "");
        }
        if (change.partitions() != null && (change.partitions() < 1 || change.partitions() > TopicConfig.QUEUES_MAX)) {
            throw AdminErrors.illegal(
                    "partitions: " + change.partitions() + " (expected: 1.." + TopicConfig.QUEUES_MAX + ")");
        }
        int permission = with(base.permission(), Permission.READ, change.readable());
        return new TopicConfig(
                name,
                change.partitions() == null ? base.readQueues() : change.partitions(),
                change.partitions() == null ? base.writeQueues() : change.partitions(),
                with(permission, Permission.WRITE, change.writable()),
                base.ordered(),
                attributes);
    }

    private static int with(int permission, int bit, @Nullable Boolean wanted) {
        if (wanted == null) {
            return permission;
        }
        return wanted ? permission | bit : permission & ~bit;
    }

    private static void put(Map<String, String> attributes, String name, String value) {
        if (value.isEmpty()) {
            attributes.remove(name);
        } else {
            attributes.put(name, value);
        }
    }

    private static String type(String type) {
        String upper = type.toUpperCase(Locale.ROOT);
        if (upper.equals("ANY")) {
            return "";
        }
        if (MessageType.parse(type) != null) {
            return upper;
        }
        throw AdminErrors.illegal("type: " + type + " (expected: any, normal, fifo, delay, transaction or priority)");
    }

    @Override
    public TopicView delete(String name) {
        TopicView before = get(name);
        var _ = remove(name);
        return before;
    }

    @Override
    public boolean remove(String name) {
        var tombstones = new Tombstones(shard);
        if (Names.isShardedTopic(name) && tombstones.areNeeded()) {
            return tombstones.delete(Deletion.Kind.TOPIC, name);
        }
        return shard.deleteInTopic(
                name, outcome -> StateCommand.write(outcome, decision -> decideDelete(decision, name)));
    }

    private static boolean decideDelete(Decision decision, String name) {
        StateCommands.requireDeletable(name);
        boolean existed = StateCommands.deleteTopic(decision, name);
        if (existed) {
            TopicSchedules.delete(decision, name);
        }
        return existed;
    }

    @Override
    public TopicView deleteWithin(String name, long messagesMax) {
        if (Names.isShardedTopic(name) && !shard.broker().peerShards().isEmpty()) {
            throw AdminErrors.illegal(
                    "broker: " + shard.brokerName() + " (expected: none, since the topic is deleted in all shards)");
        }
        TopicView before = get(name);
        var deletion = new BoundedDeletion(name, messagesMax);
        for (int i = 0; i < COUNTS_MAX; i++) {
            DelayLevelCounts.Count delayed = delayLevels.of(name);
            if (shard.<Boolean>deleteInTopic(
                    name,
                    outcome -> StateCommand.write(outcome, decision -> decideDelete(decision, deletion, delayed)))) {
                return before;
            }
        }
        throw RejectedException.busy();
    }

    /** Returns false if the delayed messages that were not counted could exceed the bound. */
    private static boolean decideDelete(Decision decision, BoundedDeletion deletion, DelayLevelCounts.Count delayed) {
        Topic topic = decision.state().topics().get(deletion.topic());
        if (topic == null) {
            throw AdminErrors.unknownTopic(deletion.topic());
        }
        long count = TopicDeletion.messageCount(decision, topic) + delayed.messages();
        if (count > deletion.messagesMax()) {
            throw AdminErrors.illegal(deletion.excess(count));
        }
        return count + delayed.unseen(decision) <= deletion.messagesMax() && decideDelete(decision, topic.name());
    }

    @Override
    public long purge(String name) {
        return purge(shard.topic(name), _ -> Long.MAX_VALUE);
    }

    @Override
    public long purgeWithin(String name, List<NumberedOffset> ends) {
        Topic topic = shard.topic(name);
        return purge(topic, byQueueId(topic, ends));
    }

    private long purge(Topic topic, IntToLongFunction end) {
        long gaps = countGaps(topic, end);
        long offsets =
                shard.deleteInTopic(topic.name(), outcome -> Purge.within(topic.name(), end, shard.queues(), outcome));
        return Math.max(0, offsets - gaps);
    }

    private IntToLongFunction byQueueId(Topic topic, List<NumberedOffset> ends) {
        Map<Integer, Long> byNumber = NumberedOffset.byPartition(ends);
        PartitionMap map = shard.broker().partitionMap(topic.name());
        int number = shard.broker().shardNumber();
        return queueId -> byNumber.getOrDefault(map.partition(number, queueId), 0L);
    }

    @Override
    public long countGaps(String name, List<NumberedOffset> ends) {
        Topic topic = shard.topic(name);
        return countGaps(topic, byQueueId(topic, ends));
    }

    private long countGaps(Topic topic, IntToLongFunction end) {
        QueueIndex queues = shard.queues();
        long gaps = 0;
        for (int queueId = 0; queueId < topic.queueCount(); queueId++) {
            int queueNo = topic.queueNo(queueId);
            long from = queues.minOffset(queueNo);
            long to = Math.min(end.applyAsLong(queueId), from + GAP_SEARCH_OFFSETS_MAX / topic.queueCount());
            gaps += Holes.count(queues, queueNo, from, to);
        }
        return gaps;
    }

    /** Returns the number of retained messages that were stored within this many milliseconds. */
    public long countNewer(Topic topic, long ageMs) {
        return Math.max(0, shard.messageCount(topic) - countOlder(topic.name(), ageMs));
    }

    @Override
    public long countOlder(String name, long ageMs) {
        long sinceMs = Math.max(0, shard.timeMs() - ageMs);
        return IntStream.of(shard.topic(name).queueNos())
                .mapToLong(queueNo -> Math.max(
                        0,
                        shard.reader().offsetOfTime(queueNo, sinceMs, shard.scratch())
                                - shard.queues().minOffset(queueNo)))
                .sum();
    }

    @Override
    public long purgeBefore(String name, int queueId, long offset) {
        return purgePartitions(name, List.of(queueId), List.of(offset)).get(0);
    }

    @Override
    public List<Long> purgePartitions(String name, List<Integer> queueIds, List<Long> offsets) {
        List<Integer> ids = List.copyOf(queueIds);
        List<Long> ends = List.copyOf(offsets);
        return shard.deleteInTopic(name, outcome -> Purge.before(name, ids, ends, shard.queues(), outcome));
    }

    /** Returns the disk usage by category. Requires the reader role. */
    public StorageUse storage() {
        List<StorageUse.TopicBytes> all = new ArrayList<>();
        long timerBytes = 0;
        for (Topic topic : shard.catalog().topics()) {
            if (WaitingTopics.contains(topic.name())) {
                long[] delivered = shard.query(state -> WaitingTopics.delivered(topic, state));
                timerBytes += bytes(topic, queueId -> delivered[queueId]);
            } else {
                all.add(new StorageUse.TopicBytes(topic.name(), purpose(topic.name()), bytes(topic, queueId -> 0)));
            }
        }
        ShardStats stats = shard.shard().stats();
        return StorageUse.of(all, timerBytes, stats.logBytes(), shard.shard().indexBytes());
    }

    private TopicView view(Topic topic, Backlog.Snapshot waiting) {
        return view(topic, partitionCount(topic), waiting);
    }

    /** RocketMQ's protocol removes partitions by lowering only the number of write queues. */
    private static int partitionCount(Topic topic) {
        TopicConfig config = topic.config();
        return config.writeQueues() == 0 ? config.readQueues() : Math.min(config.readQueues(), config.writeQueues());
    }

    private TopicView view(Topic topic, int partitions, Backlog.Snapshot waiting) {
        TopicConfig config = topic.config();
        Meter.Windows sent = sent(topic);
        List<Owed> groups = waiting.byTopic().getOrDefault(topic.name(), List.of());
        String type = config.attributes().getOrDefault(TopicSetting.MESSAGE_TYPE.key(), "any");
        return new TopicView(
                topic.name(),
                purpose(topic.name()),
                partitions,
                shard.messageCount(topic),
                bytes(topic, queueId -> 0),
                sent.minute().messagesPerSecond(),
                sent.hour().messages(),
                groups.size(),
                waiting.ofTopic(topic.name()),
                type.toLowerCase(Locale.ROOT),
                topic.isCompacted(),
                Permission.isReadable(config.permission()),
                Permission.isWritable(config.permission()),
                config.attributes(),
                shard.broker().partitionMap(topic.name()).activeCount(config.readQueues()));
    }

    private Meter.Windows sent(Topic topic) {
        return shard.broker().traffic().stats(Traffic.Direction.SENT, topic.name(), "");
    }

    /** Returns the estimated bytes of each queue, by topic. It leaves out topics that the caller may not view. */
    public Map<String, List<Long>> queueBytes(Predicate<String> isWanted) {
        Map<String, List<Long>> all = new HashMap<>();
        for (Topic topic : shard.catalog().topics()) {
            if (isWanted.test(topic.name()) && shard.principal().mayViewTopic(topic.name())) {
                all.put(
                        topic.name(),
                        estimates(topic, queueId -> 0, 1).mapToObj(Math::round).toList());
            }
        }
        return all;
    }

    /**
     * The retained part of a topic in one shard.
     *
     * @param begin the sum of its queues' first offsets
     * @param end the sum of their end offsets
     * @param compactedBytes the estimated size of a compacted topic, which its offsets do not tell; otherwise 0
     * @param isDrained true only if it was checked that no timer or half message waits for the topic
     */
    public record TopicExtent(long begin, long end, long compactedBytes, boolean isDrained) {
        public static final TopicExtent EMPTY = new TopicExtent(0, 0, 0, true);

        public TopicExtent plus(TopicExtent other) {
            return new TopicExtent(
                    begin + other.begin,
                    end + other.end,
                    compactedBytes + other.compactedBytes,
                    isDrained && other.isDrained);
        }
    }

    /** Returns an empty extent if this shard lacks the topic. Requires the reader role. */
    public TopicExtent extent(String name, boolean checksDrained) {
        Topic topic = shard.catalog().topic(name);
        return topic == null
                ? TopicExtent.EMPTY
                : new TopicExtent(
                        IntStream.of(topic.queueNos())
                                .mapToLong(shard.queues()::minOffset)
                                .sum(),
                        IntStream.of(topic.queueNos())
                                .mapToLong(shard.queues()::maxOffset)
                                .sum(),
                        topic.isCompacted()
                                ? (long) estimates(topic, queueId -> 0, QUOTA_SAMPLE_OFFSETS)
                                        .sum()
                                : 0,
                        checksDrained
                                && shard.query(state -> state.timers().pendingCount(name) == 0
                                        && state.halfMessages().count() == 0));
    }

    private long bytes(Topic topic, IntToLongFunction fromOffset) {
        return (long) estimates(topic, fromOffset, 1).reduce(0, Double::sum);
    }

    private DoubleStream estimates(Topic topic, IntToLongFunction fromOffset, int sampleOffsets) {
        var messages = new MessageSizes(shard.queues(), shard.shard().reader(), shard.scratch());
        var sizes = new QueueSizes(shard.queues(), messages, sampleOffsets);
        return IntStream.range(0, topic.queueCount())
                .mapToDouble(queueId -> sizes.bytes(topic.queueNo(queueId), fromOffset.applyAsLong(queueId)));
    }

    private static int lastPartition(String cursor, Topic topic) {
        if (!cursor.matches("\\d{1,5}") || Integer.parseInt(cursor) > topic.queueCount()) {
            throw AdminErrors.illegal("cursor: " + cursor + " (expected: 0.." + topic.queueCount() + ")");
        }
        return Integer.parseInt(cursor);
    }

    private static @Nullable Instant instant(long timeMs) {
        return timeMs < 0 ? null : Instant.ofEpochMilli(timeMs);
    }
}
