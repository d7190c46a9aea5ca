package io.ternmq.shard.catalog;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.legacy.AddedShardText;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A shard's committed topics, groups, key-value settings and state table. Only the shard thread publishes, after the
 * commit; any thread may read without blocking.
 */
public final class Catalog {
    /** In the metadata shard; absent if no shard was ever added. */
    public static final StateKey<AddedShard> ADDED_SHARD = StateType.of(
                    StateKind.ADDED_SHARD, AddedShard.class, new AddedShardText())
            .key();

    private final ConcurrentHashMap<String, Topic> topics = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, GroupConfig> groups = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<SettingKey, String> settings = new ConcurrentHashMap<>();
    private final StateTable table = new StateTable();
    private final AtomicLong version = new AtomicLong();
    private final AtomicLong settingsVersion = new AtomicLong();
    private final Deletions deletedTopics = new Deletions();
    private final Deletions deletedGroups = new Deletions();
    private final List<Consumer<String>> topicListeners = new CopyOnWriteArrayList<>();

    private volatile ShardCount shardCount = new ShardCount(0, 0);
    private volatile long position;
    private volatile FeatureLevel featureLevel = FeatureLevel.OLDEST;

    /** Returns the shard's committed level. The metadata shard's is the cluster's, and the other shards follow it. */
    public FeatureLevel featureLevel() {
        return featureLevel;
    }

    /** Call before publishing anything that needs the level. Shard thread only. */
    public void publishFeatureLevel(FeatureLevel level) {
        if (!featureLevel.isAtLeast(level)) {
            featureLevel = level;
            version.incrementAndGet();
        }
    }

    /**
     * Returns the log position before which this catalog reflects every record. Inside {@link #read}, it reflects no
     * later record.
     */
    public long position() {
        return position;
    }

    /** Runs a short query that sees the catalog at one log position. It delays the publication of changes. */
    public synchronized <T> T read(Supplier<T> query) {
        return query.get();
    }

    /** Publishes the changes up to a log position, atomically for {@link #read}. Shard thread only. */
    public synchronized void publish(long newPosition, Runnable changes) {
        changes.run();
        position = newPosition;
    }

    /** Records that nothing has changed up to a log position. Does not block. Shard thread only. */
    public void advanceTo(long newPosition) {
        position = newPosition;
    }

    /**
     * Registers a listener for the name of each created, changed or deleted topic. It runs on the shard thread and
     * must not block.
     */
    public void addTopicListener(Consumer<String> listener) {
        topicListeners.add(listener);
    }

    public @Nullable Topic topic(String name) {
        return topics.get(name);
    }

    /**
     * Returns a topic's partition map. Call it on the metadata shard's catalog.
     *
     * @param shardCount the server's; it applies only to a topic without a stored map, such as one that does not exist
     *     yet or that each shard creates by itself
     */
    public PartitionMap partitionMap(String name, int shardCount) {
        Topic topic = topics.get(name);
        return topic == null ? PartitionMap.over(shardCount) : partitionMap(topic, shardCount);
    }

    /** Like {@link #partitionMap(String, int)}, for one version of a topic. */
    public PartitionMap partitionMap(Topic topic, int shardCount) {
        PartitionMap stored = storedPartitionMap(topic);
        if (stored != null) {
            return stored;
        }
        return Names.isShardedTopic(topic.name())
                ? PartitionMap.uniform(shardCount, topic.queueCount())
                : PartitionMap.over(shardCount);
    }

    /** Like {@link #partitionMap(String, int)}, but prefers another shard's copy that is ahead of this replica. */
    public PartitionMap partitionMap(String name, int shardCount, Catalog other) {
        Topic topic = topics.get(name);
        Topic copy = other.topic(name);
        PartitionMap map = topic == null ? PartitionMap.over(shardCount) : partitionMap(topic, shardCount);
        boolean isAhead = copy != null
                && (topic == null
                        || copy.id() > topic.id()
                        || (copy.id() == topic.id()
                                && copy.fences().epoch() > topic.fences().epoch()));
        return copy != null && isAhead ? Objects.requireNonNullElse(copy.map(), map) : map;
    }

    /** Returns what other shards store of the topic. */
    public Partitioning.EncodedPartitioning sharedPartitioning(Topic topic) {
        return topic.partitioning().withMap(storedPartitionMap(topic)).encode();
    }

    /** Returns the shard count of new topics; 0 if none is stored. Call it on the metadata shard's catalog. */
    public int shardCount() {
        return shardCount.latest();
    }

    /** Like {@link #shardCount}, but 0 unless a shard was added to a running cluster. */
    public int addedShardCount() {
        return table.contains(ADDED_SHARD) ? shardCount() : 0;
    }

    /** Returns whether the shard came after the first stored shard count. */
    public boolean isLaterShard(int number) {
        return shardCount() > 0 && number >= shardCount.first();
    }

    public @Nullable PartitionMap storedPartitionMap(Topic topic) {
        return shardCount.mapOf(topic);
    }

    /** Returns the epochs of one of this shard's queues. */
    public EpochHistory epochs(String topic, int queueId) {
        return EpochPage.history(table, topic, queueId);
    }

    /** Returns the group's configuration, or null if the group was never configured or used. */
    public @Nullable GroupConfig group(String name) {
        return groups.get(name);
    }

    public @Nullable String setting(SettingKey key) {
        return settings.get(key);
    }

    /** Returns a live, read-only, unordered view of all topics. */
    public Collection<Topic> topics() {
        return Collections.unmodifiableCollection(topics.values());
    }

    /** Returns a live, read-only, unordered view of all groups. */
    public Collection<GroupConfig> groups() {
        return Collections.unmodifiableCollection(groups.values());
    }

    /** Returns a live, read-only view of all settings. */
    public Map<SettingKey, String> settings() {
        return Collections.unmodifiableMap(settings);
    }

    /** Returns the server's own state, for reading. It lacks the metadata of offsets. */
    public StateTable table() {
        return table;
    }

    /** Returns the log position of the latest deletion of a topic of this name, or -1. It survives a restart. */
    public long topicDeletedAt(String name) {

        return Math.max(table.getOrDefault(Deletion.TOPIC_POSITIONS.key(name), -1L), deletedTopics.positionOf(name));
    }

    /**
     * Returns the topics deleted since this replica's checkpoint, including those recreated since. Replicas differ in
     * this, so use it only for leaders of an older version, which store nothing about their deletions.
     */
    public Deletions deletedTopics() {
        return deletedTopics;
    }

    /** Returns the recently deleted groups, including those recreated since. */
    public Deletions deletedGroups() {
        return deletedGroups;
    }

    /** Returns a counter that changes whenever a topic, its partition map or a group changes. */
    public long version() {
        return version.get();
    }

    /** Returns a counter that changes whenever a setting or the state table changes. */
    public long settingsVersion() {
        return settingsVersion.get();
    }

    /** Publishes a topic; null removes it. Shard thread only. */
    public void publishTopic(String name, @Nullable Topic topic) {
        put(topics, name, topic);
        topicListeners.forEach(listener -> listener.accept(name));
        version.incrementAndGet();
    }

    /** Records the log position of a topic's deletion. Call before {@link #publishTopic}. Shard thread only. */
    public void topicDeleted(String name, long position) {
        deletedTopics.add(name, position);
    }

    /** Records the log position of a group's deletion. Call before {@link #publishGroup}. Shard thread only. */
    public void groupDeleted(String name, long position) {
        deletedGroups.add(name, position);
    }

    /** Publishes a group; null removes it. Shard thread only. */
    public void publishGroup(String name, @Nullable GroupConfig group) {
        put(groups, name, group);
        version.incrementAndGet();
    }

    /** Publishes a row of the state table; null removes it. Shard thread only. */
    public void publishState(StateId id, @Nullable StateValue value) {
        if (Objects.equals(table.value(id), value)) {
            return;
        }
        table.apply(id, value);
        settingsVersion.incrementAndGet();
    }

    /** Publishes a setting; null removes it. Shard thread only. */
    public void publishSetting(SettingKey key, @Nullable String value) {
        put(settings, key, value);
        settingsVersion.incrementAndGet();
    }

    /** Call before {@link #publishTopic}, because a topic may use the new shards. Shard thread only. */
    public void publishShardCount(ShardCount count) {
        if (!count.equals(shardCount)) {
            shardCount = count;
            version.incrementAndGet();
        }
    }

    private static <K, V> void put(Map<K, V> map, K key, @Nullable V value) {
        if (value == null) {
            map.remove(key);
        } else {
            map.put(key, value);
        }
    }
}
