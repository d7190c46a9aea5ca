package io.ternmq.shard.catalog;

import io.ternmq.protocol.attribute.CompactionSettings;
import io.ternmq.protocol.attribute.Deduplication;
import io.ternmq.protocol.attribute.SendRules;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.protocol.partition.PartitionMap;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A topic's configuration, its partitions, and its queues in one shard. Immutable. */
public final class Topic {
    private final TopicConfig config;
    private final int[] queueNos;
    private final TopicPart part;
    private final boolean translated;
    private final int partitionCount;
    private final @Nullable CompactionSettings compaction;
    private final SendRules sendRules;
    private final boolean prioritized;
    private final long deduplicationMs;
    private final TopicRetention retention;

    /** Creates a topic that has these queues in every shard. */
    public Topic(TopicConfig config, int[] queueNos) {
        this(config, queueNos, TopicPart.of(queueNos), false);
    }

    /** Takes ownership of the array, which has the {@link #reservedQueueNos}. */
    public Topic(TopicConfig config, int[] queueNos, TopicPart part, boolean isTranslated) {
        PartitionMap map = part.partitioning().map();
        int needed = Math.max(part.queueCount(), map == null ? config.queueCount() : 1);
        if (queueNos.length < needed) {
            throw new IllegalArgumentException("queueNos: " + queueNos.length + " (expected: at least " + needed + ")");
        }
        this.part = part;
        this.translated = isTranslated;
        this.partitionCount = Math.min(
                part.queueCount(), TopicPart.partitionCount(config.name(), map, part.shard(), part.queueCount()));
        this.config = config;
        this.queueNos = queueNos;
        this.compaction = CompactionSettings.of(config.attributes());
        this.sendRules = SendRules.of(config.attributes());
        this.prioritized = config.isPrioritized();
        this.deduplicationMs = Deduplication.windowMs(config.attributes());
        this.retention = TopicRetention.of(config.attributes());
    }

    public String name() {
        return config.name();
    }

    public TopicConfig config() {
        return config;
    }

    /** Returns whether compaction keeps only the latest message per key. Every message must then have a key. */
    public boolean isCompacted() {
        return compaction != null;
    }

    /** Returns null unless the topic is compacted. */
    public @Nullable CompactionSettings compaction() {
        return compaction;
    }

    /** Returns whether the log cleaner compacts the topic. Other compacted topics wait for the server's retention. */
    public boolean isCleaned() {
        return compaction != null && !Names.isInternalTopic(name());
    }

    public SendRules sendRules() {
        return sendRules;
    }

    /** Returns whether the queues represent priorities; see {@link io.ternmq.protocol.attribute.Priority}. */
    public boolean isPrioritized() {
        return prioritized;
    }

    /** Returns the deduplication window, or 0 if deduplication is off. */
    public long deduplicationMs() {
        return deduplicationMs;
    }

    /** Returns the topic's own retention, or {@link TopicRetention#NONE}. */
    public TopicRetention retention() {
        return retention;
    }

    public TopicPart part() {
        return part;
    }

    /** Returns whether the {@link #part} is translated from the forms of version 0.1, and not in the topic's record. */
    public boolean isTranslated() {
        return translated;
    }

    public Partitioning partitioning() {
        return part.partitioning();
    }

    /** See {@link Partitioning#id}. */
    public int id() {
        return partitioning().id();
    }

    /** See {@link Partitioning#map}. */
    public @Nullable PartitionMap map() {
        return partitioning().map();
    }

    /** See {@link TopicPart#shard}. */
    public int shard() {
        return part.shard();
    }

    public Fences fences() {
        return part.fences();
    }

    /** Returns the number of partitions in this shard, retired ones included. It may be 0. */
    public int partitionCount() {
        return partitionCount;
    }

    /** Returns the number of this shard's queues that consumers read even if they are empty. It may be 0. */
    public int readQueues() {
        return Math.min(config.readQueues(), partitionCount);
    }

    /** Returns the number of this shard's queues that producers write. It may be 0. */
    public int writeQueues() {
        return Math.min(config.writeQueues(), partitionCount);
    }

    /** Returns the number of this shard's queues, including those no longer in use, which keep their messages. */
    public int queueCount() {
        return part.queueCount();
    }

    /** Returns the shard-wide number of a queue. The id must be 0, or less than {@link #queueCount()}. */
    public int queueNo(int queueId) {
        return queueNos[queueId];
    }

    public boolean hasQueue(int queueId) {
        return queueId >= 0 && queueId < part.queueCount();
    }

    /** Returns a copy of the queue numbers, indexed by queue id. */
    public int[] queueNos() {
        return Arrays.copyOf(queueNos, part.queueCount());
    }

    /** Like {@link #queueNos}, but never empty: the first number identifies the topic even if it has no queue here. */
    public int[] reservedQueueNos() {
        return queueNos.clone();
    }

    /** Returns whether its deleted messages must leave the disk within the server's erasure time. */
    public boolean requiresErasure() {
        Map<String, String> attributes = config().attributes();
        return attributes.isEmpty() || Boolean.parseBoolean(TopicSetting.ERASURE_REQUIRED.value(attributes));
    }
}
