package io.ternmq.shard.state;

import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.ShardCount;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.legacy.LegacyState;
import io.ternmq.shard.legacy.LegacyTopics;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.DelayCursorMoved;
import io.ternmq.shard.record.FeatureLevelRaised;
import io.ternmq.shard.record.FirstSendChange;
import io.ternmq.shard.record.FirstSendForgotten;
import io.ternmq.shard.record.FirstSendNoted;
import io.ternmq.shard.record.GroupDeleted;
import io.ternmq.shard.record.GroupPut;
import io.ternmq.shard.record.HalfMessageChange;
import io.ternmq.shard.record.JobRecord;
import io.ternmq.shard.record.LeaseRecord;
import io.ternmq.shard.record.LogFreed;
import io.ternmq.shard.record.LogTrimmed;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.record.OffsetsDeleted;
import io.ternmq.shard.record.ProducerChange;
import io.ternmq.shard.record.QueuesTrimmed;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.record.SettingDeleted;
import io.ternmq.shard.record.SettingPut;
import io.ternmq.shard.record.StateChanged;
import io.ternmq.shard.record.TimerRecord;
import io.ternmq.shard.record.TopicDeleted;
import io.ternmq.shard.record.TopicPut;
import io.ternmq.shard.record.TransactionChange;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * All of a shard's state except the queues. It changes only through {@link #apply}, identically on the leader, on
 * followers and during replay.
 *
 * <p>A checkpoint stores the state in parts called slices. Each slice is stamped with the log position at which it was
 * written. During replay, a record is applied only to the slices that do not include it yet. Shard thread only.
 */
public final class ShardState {
    private static final int TOPIC_SLICES = 0;
    private static final int GROUP_SLICES = TOPIC_SLICES + StateBuckets.COUNT;
    private static final int PROGRESS_SLICES = GROUP_SLICES + StateBuckets.COUNT;
    private static final int CURSOR_SLICE = PROGRESS_SLICES + StateBuckets.COUNT;
    private static final int SETTING_SLICE = CURSOR_SLICE + 1;
    private static final int HALF_SLICES = SETTING_SLICE + 1;
    private static final int LEASE_SLICES = HALF_SLICES + StateBuckets.COUNT;
    private static final int TIMER_SLICES = LEASE_SLICES + StateBuckets.COUNT;

    private static final int PRODUCER_SLICES = TIMER_SLICES + Timers.SLICE_COUNT;
    private static final int JOB_SLICES = PRODUCER_SLICES + ProducerTable.PARTS;
    private static final int ROW_SLICES = JOB_SLICES + JobTable.SLICE_COUNT;

    private final GroupTable groups = new GroupTable();
    private final Progress progress = new Progress();
    private final DelayCursors delayCursors = new DelayCursors();
    private final Settings settings = new Settings(this::featureLevel);
    private final TopicTable topics = new TopicTable(new LegacyTopics(settings::get));
    private final HalfMessages halfMessages = new HalfMessages();
    private final LeaseTable leases = new LeaseTable();
    private final Timers timers = new Timers();
    private final JobTable jobs = new JobTable();
    private final DeduplicationTable deduplication = new DeduplicationTable();
    private final ProducerTable producers = new ProducerTable(this::featureLevel);
    private final ProducerTransactions producerTransactions;
    private final FirstOffsets firstOffsets = new FirstOffsets();
    private final long[] stamps = new long[ROW_SLICES];
    private final Set<String> changedTopics = new HashSet<>();
    private final Set<String> changedGroups = new HashSet<>();
    private final Set<SettingKey> changedSettings = new HashSet<>();
    private final Set<StateId> changedRows = new HashSet<>();
    private final Map<String, Long> deletedTopics = new LinkedHashMap<>();
    private final Map<String, Long> deletedGroups = new LinkedHashMap<>();
    private final StateEffects effects;
    private volatile FeatureLevel featureLevel = FeatureLevel.OLDEST;

    public ShardState(StateEffects effects) {
        this.effects = effects;
        this.producerTransactions = new ProducerTransactions(effects);
    }

    /** Returns the stored level. Thread-safe. */
    public FeatureLevel featureLevel() {
        return featureLevel;
    }

    public TopicTable topics() {
        return topics;
    }

    public ShardCount shardCount() {
        return ShardCount.of(table(), settings::get);
    }

    /** Returns whether any topic {@linkplain Topic#isCleaned is cleaned}. */
    public boolean hasCleanedTopics() {
        return featureLevel.has(Feature.LOG_CLEANER) && topics.hasCleaned();
    }

    /** Returns whether the queue is compacted only when its segments are deleted, which needs its keys in the key index. */
    public boolean isCompactedOnTrim(int queueNo) {
        return topics.isCompacted(queueNo) && !(featureLevel.has(Feature.LOG_CLEANER) && topics.isCleaned(queueNo));
    }

    public GroupTable groups() {
        return groups;
    }

    public Progress progress() {
        return progress;
    }

    public DelayCursors delayCursors() {
        return delayCursors;
    }

    public Settings settings() {
        return settings;
    }

    /** Returns the server's own state, for reading. */
    public StateTable table() {
        return settings.table();
    }

    public HalfMessages halfMessages() {
        return halfMessages;
    }

    /** Returns the persisted lease state. */
    public LeaseTable leases() {
        return leases;
    }

    public Timers timers() {
        return timers;
    }

    public JobTable jobs() {
        return jobs;
    }

    public ProducerTable producers() {
        return producers;
    }

    public ProducerTransactions producerTransactions() {
        return producerTransactions;
    }

    public FirstOffsets firstOffsets() {
        return firstOffsets;
    }

    public DeduplicationTable deduplication() {
        return deduplication;
    }

    /**
     * Computes a digest that is equal on nodes that applied the same records.
     *
     * @param bucket the state bucket, 0 to {@link Progress#PARTS}-1
     * @param nextOffset returns a queue's next offset by queue number
     */
    public long digest(int bucket, IntToLongFunction nextOffset) {
        return new StateDigest(nextOffset).of(bucket, topics, progress);
    }

    /** Returns the estimated heap size of topics, groups, offsets and settings. */
    public long metadataBytes() {
        return topics.heapBytes()
                + firstOffsets.heapBytes()
                + groups.heapBytes()
                + progress.heapBytes()
                + settings.heapBytes();
    }

    /** Returns the estimated heap size of pending transactions, deduplication ids, keyed jobs and producer state. */
    public long transactionBytes() {
        return (long) HeapBytes.HALF_MESSAGE * halfMessages.count()
                + (long) HeapBytes.DEDUPLICATION_ID * deduplication.count()
                + jobs.heapBytes()
                + producers.heapBytes()
                + producerTransactions.heapBytes();
    }

    /** Drops expired deduplication ids. Dropping them does not change the result of any command. */
    public void expireDeduplicationIds(long nowMs) {
        deduplication.expire(this::deduplicationMs, nowMs);
    }

    private long deduplicationMs(String topicName) {
        Topic topic = topics.get(topicName);
        return topic == null ? 0 : topic.deduplicationMs();
    }

    /** Applies the record stored at the given log position. */
    public void apply(ControlRecord record, long position) {
        for (StateId ended : GroupRows.endedBy(record, table())) {
            applySingleSlice(new StateChanged(ended, null), position);
        }
        StateId owner = OwnerRows.endedBy(record, table());
        if (owner != null) {
            applySingleSlice(new StateChanged(owner, null), position);
        }
        switch (record) {
            case TopicPut put -> apply(put, position);
            case TopicDeleted deleted -> apply(deleted, position);
            case GroupPut put -> {
                if (isUnapplied(GROUP_SLICES, put.config().name(), position)) {
                    groups.apply(put);
                    changedGroups.add(put.config().name());
                }
            }
            case GroupDeleted deleted -> {
                if (isUnapplied(GROUP_SLICES, deleted.group(), position)) {
                    groups.apply(deleted);
                    changedGroups.add(deleted.group());
                    deletedGroups.put(deleted.group(), position);
                }
                if (isUnapplied(LEASE_SLICES, deleted.group(), position)) {
                    leases.apply(deleted);
                }
            }
            case OffsetsCommitted committed ->
                progress.apply(committed.offsets().stream()
                        .filter(row -> isUnapplied(PROGRESS_SLICES, row.group(), position))
                        .toList());
            case OffsetsDeleted deleted -> {
                if (isUnapplied(PROGRESS_SLICES, deleted.group(), position)) {
                    progress.apply(deleted);
                }
                if (isUnapplied(LEASE_SLICES, deleted.group(), position)) {
                    leases.apply(deleted);
                }
            }
            case LeaseRecord lease -> {
                if (isUnapplied(LEASE_SLICES, lease.group(), position)) {
                    leases.apply(lease);
                }
            }
            case HalfMessageChange change ->
                halfMessages.apply(change, id -> position >= stamps[HALF_SLICES + StateBuckets.of(id)]);
            case TimerRecord timer -> timers.apply(timer, position);
            case JobRecord job -> jobs.apply(job, position);
            case QueuesTrimmed trimmed -> {
                if (isUnapplied(TOPIC_SLICES, trimmed.topic(), position)) {
                    apply(trimmed);
                }
            }
            case ProducerChange change -> producers.apply(change, producerTransactions, unappliedProducers(position));
            case TransactionChange change -> {
                if (position >= stamps[CURSOR_SLICE]) {
                    producerTransactions.apply(change, position);
                }
            }
            case FirstSendChange change -> {
                if (isUnapplied(TOPIC_SLICES, change.topic(), position)) {
                    apply(change);
                }
            }
            default -> applySingleSlice(LegacyState.read(record), position);
        }
    }

    private void apply(QueuesTrimmed trimmed) {
        Topic topic = topics.get(trimmed.topic());
        // The topic or a queue may be missing: its creation record may have been corrupt, and an operator may have
        // accepted the loss.
        if (topic != null && trimmed.queues().stream().allMatch(queue -> topic.hasQueue(queue.queueId()))) {
            firstOffsets.apply(trimmed);
            trimmed.queues().forEach(queue -> effects.trimQueue(topic.queueNo(queue.queueId()), queue.offset()));
        }
    }

    private void apply(FirstSendChange change) {
        if (change instanceof FirstSendNoted noted) {
            deduplication.add(noted.topic(), noted.first(), deduplicationMs(noted.topic()));
        } else if (change instanceof FirstSendForgotten forgotten) {
            deduplication.remove(forgotten.topic(), forgotten.id());
        }
    }

    /**
     * Rolls back the topic change of a failed command, which wrote nothing to the log.
     *
     * @param before the previous topic, or null if there was none
     */
    public void rollBack(TopicPut put, @Nullable Topic before) {
        topics.rollBack(put, before);
    }

    /**
     * Publishes the changes since the last call to the catalog. Call after they are committed.
     *
     * @param position the log's committed position
     */
    public void publish(Catalog catalog, long position) {
        producerTransactions.publish();
        if (changedTopics.isEmpty() && changedGroups.isEmpty() && changedSettings.isEmpty() && changedRows.isEmpty()) {
            catalog.publishFeatureLevel(featureLevel);
            catalog.advanceTo(position);
        } else {
            catalog.publish(position, () -> publishChanges(catalog));
        }
    }

    private void publishChanges(Catalog catalog) {
        // A snapshot must not combine a raised level with the topics from before it.
        catalog.publishFeatureLevel(featureLevel);
        catalog.publishShardCount(shardCount());
        if (!changedTopics.isEmpty()) {
            deletedTopics.forEach(catalog::topicDeleted);
            deletedTopics.clear();
            changedTopics.forEach(name -> catalog.publishTopic(name, topics.get(name)));
            changedTopics.clear();
        }
        if (!changedGroups.isEmpty()) {
            deletedGroups.forEach(catalog::groupDeleted);
            deletedGroups.clear();
            changedGroups.forEach(name -> catalog.publishGroup(name, groups.get(name)));
            changedGroups.clear();
        }
        if (!changedSettings.isEmpty()) {
            changedSettings.forEach(key -> catalog.publishSetting(key, settings.get(key)));
            changedSettings.clear();
        }
        if (!changedRows.isEmpty()) {
            changedRows.forEach(id -> catalog.publishState(id, table().value(id)));
            changedRows.clear();
        }
    }

    /** Returns the number of slices for a checkpoint that begins now. Producers, jobs and rows may need none. */
    public int sliceCount() {
        int rowSlices = settings.beginCheckpoint();
        return rowSlices > 0 || jobs.count() > 0 || (producers.isCompact() && !producers.isEmpty())
                ? ROW_SLICES + rowSlices
                : PRODUCER_SLICES;
    }

    /**
     * Writes one slice of a checkpoint. Slices must be written in order.
     *
     * @param sliceCount what {@link #sliceCount} returned when the checkpoint began
     */
    public void writeSlice(int slice, int sliceCount, RecordOutput out) {
        if (slice < GROUP_SLICES) {
            topics.write(slice - TOPIC_SLICES, out);
            deduplication.write(slice - TOPIC_SLICES, out);
            if (sliceCount == PRODUCER_SLICES) {
                producers.writeWithTopics(slice - TOPIC_SLICES, out);
            }
            firstOffsets.write(slice - TOPIC_SLICES, out);
        } else if (slice < PROGRESS_SLICES) {
            groups.write(slice - GROUP_SLICES, out);
        } else if (slice < CURSOR_SLICE) {
            progress.write(slice - PROGRESS_SLICES, out, featureLevel);
        } else if (slice == CURSOR_SLICE) {
            delayCursors.write(out);
            if (featureLevel.has(Feature.STORED_LEVEL)) {
                new FeatureLevelRaised(featureLevel).encode(out);
                producerTransactions.write(out);
            }
        } else if (slice == SETTING_SLICE) {
            settings.write(Math.max(0, sliceCount - ROW_SLICES), out);
        } else if (slice < LEASE_SLICES) {
            halfMessages.write(slice - HALF_SLICES, out);
        } else if (slice < TIMER_SLICES) {
            leases.write(slice - LEASE_SLICES, out);
        } else if (slice < PRODUCER_SLICES) {
            timers.write(slice - TIMER_SLICES, out);
        } else if (slice < JOB_SLICES) {
            producers.writePart(slice - PRODUCER_SLICES, out);
        } else if (slice < ROW_SLICES) {
            jobs.write(slice - JOB_SLICES, out);
        } else {
            settings.writeRows(out);
        }
    }

    /** Restores one slice into a fresh state. The slice already includes all records before {@code stamp}. */
    public void restoreSlice(int slice, RecordInput in, long stamp) {
        if (slice >= ROW_SLICES) {
            settings.restore(in); // these rows were copied with SETTING_SLICE, whose stamp holds for them
            return;
        }
        stamps[slice] = stamp;
        if (slice < GROUP_SLICES) {
            topics.restore(in);
            if (!in.isAtEnd()) { // checkpoints of older versions end after the topics
                deduplication.restore(in, this::deduplicationMs);
            }
            producers.restoreWithTopics(in);
            while (!in.isAtEnd()) {
                apply(QueuesTrimmed.decode(in));
            }
        } else if (slice < PROGRESS_SLICES) {
            groups.restore(in);
        } else if (slice < CURSOR_SLICE) {
            progress.restore(in);
        } else if (slice == CURSOR_SLICE) {
            delayCursors.restore(in);
            if (!in.isAtEnd()) {
                apply(FeatureLevelRaised.decode(in));
            }
            if (!in.isAtEnd()) {
                producerTransactions.restore(in);
            }
        } else if (slice == SETTING_SLICE) {
            settings.restore(in);
            topics.onSettingsRestored();
        } else if (slice < LEASE_SLICES) {
            halfMessages.restore(slice - HALF_SLICES, in);
        } else if (slice < TIMER_SLICES) {
            leases.restore(in);
        } else if (slice < PRODUCER_SLICES) {
            timers.restore(slice - TIMER_SLICES, in, stamp);
        } else if (slice < JOB_SLICES) {
            producers.restorePart(slice - PRODUCER_SLICES, in);
        } else {
            jobs.restore(slice - JOB_SLICES, in, stamp);
        }
    }

    /** Makes the next {@link #publish} include everything, as needed after a restore. */
    public void markAllChanged() {
        topics.forEach(topic -> changedTopics.add(topic.name()));
        groups.forEach(group -> changedGroups.add(group.name()));
        settings.forEach((key, value) -> changedSettings.add(key));
        table().forEach((id, value) -> markChanged(id));
    }

    private void apply(TopicPut put, long position) {
        topics.reserveQueueNumbers(put.queueNos());
        if (isUnapplied(TOPIC_SLICES, put.config().name(), position)) {
            topics.apply(put);
            if (deduplicationMs(put.config().name()) == 0) {
                deduplication.remove(put.config().name());
            }
            changedTopics.add(put.config().name());
        }
    }

    private void apply(TopicDeleted deleted, long position) {
        if (isUnapplied(TOPIC_SLICES, deleted.topic(), position)) {
            topics.apply(deleted);
            deduplication.remove(deleted.topic());
            producers.removeTopic(deleted.topic(), unappliedProducers(position));
            firstOffsets.remove(deleted.topic());
            changedTopics.add(deleted.topic());
            deletedTopics.put(deleted.topic(), position);
        }
        jobs.removeTopic(deleted.topic(), position);
        effects.dropQueues(deleted.queueNos(), position);
        producerTransactions.dropQueues(deleted.queueNos());
        for (int bucket = 0; bucket < StateBuckets.COUNT; bucket++) {
            if (position >= stamps[PROGRESS_SLICES + bucket]) {
                progress.removeTopic(bucket, deleted.topic());
            }
            if (position >= stamps[LEASE_SLICES + bucket]) {
                leases.removeTopic(bucket, deleted.topic());
            }
        }
    }

    private void apply(FeatureLevelRaised raised) {
        if (!featureLevel.isAtLeast(raised.level())) {
            featureLevel = raised.level();
            effects.raiseFeatureLevel(featureLevel);
        }
    }

    private void applySingleSlice(ControlRecord record, long position) {
        if (record instanceof LogTrimmed trimmed) {
            effects.trim(trimmed.position());
            producerTransactions.onLogTrimmed();
        } else if (record instanceof LogFreed freed) {
            effects.free(freed.begin(), freed.end(), position);
            producerTransactions.onLogTrimmed();
        } else if (record instanceof FeatureLevelRaised raised) {
            apply(raised);
        } else if (record instanceof DelayCursorMoved moved) {
            if (position >= stamps[CURSOR_SLICE]) {
                delayCursors.apply(moved);
            }
        } else if (position >= stamps[SETTING_SLICE]) {
            if (record instanceof SettingPut put) {
                settings.apply(put);
                topics.onSetting(put.key(), changedTopics::add);
                changedSettings.add(put.key());
            } else if (record instanceof SettingDeleted deleted) {
                settings.apply(deleted);
                topics.onSetting(deleted.key(), changedTopics::add);
                changedSettings.add(deleted.key());
            } else if (record instanceof StateChanged change) {
                settings.apply(change);
                markChanged(change.id());
            }
        }
    }

    /** Progress that changes all the time is not part of the catalog. */
    private void markChanged(StateId id) {
        if (id.kind() != StateKind.OFFSET_METADATA
                && id.kind() != StateKind.CLEANER_CHECKPOINT
                && id.kind() != StateKind.ERASURE
                && id.kind() != StateKind.TRANSACTIONAL_ID
                && id.kind() != StateKind.PENDING_OFFSET) {
            changedRows.add(id);
        }
    }

    /** A pair was restored from its part's slice if the checkpoint has one, and that is later than its topic's slice. */
    private ProducerTable.Unapplied unappliedProducers(long position) {
        return (topic, part) ->
                position >= stamps[PRODUCER_SLICES + part] && isUnapplied(TOPIC_SLICES, topic, position);
    }

    private boolean isUnapplied(int firstSlice, String name, long position) {
        return position >= stamps[firstSlice + StateBuckets.of(name)];
    }
}
