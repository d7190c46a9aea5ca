package io.ternmq.shard.legacy;

import io.ternmq.protocol.legacy.PartitionFormula;
import io.ternmq.protocol.legacy.ShardCounts;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.shard.catalog.Partitioning;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicPart;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.SettingDeleted;
import io.ternmq.shard.record.TopicPut;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a {@link TopicPart} as version 0.1 stored it: in settings that name a topic by the number of its
 * first queue, or that apply to all topics from a queue number on.
 *
 * @param settings looks up a setting of the shard
 */
public record LegacyTopics(Function<SettingKey, @Nullable String> settings) {
    /** The queue number from which on topics are {@linkplain Partitioning#isUnified unified}. */
    public static final SettingKey FIRST_UNIFIED_QUEUE = key("first-queue");

    /** Likewise for {@link Partitioning#spreadsCompactedKeys}. */
    public static final SettingKey FIRST_SPREAD_QUEUE = key("first-spread-queue");

    /** The result of {@link #subjectOf} for a setting that can concern every topic. */
    public static final int ALL_TOPICS = -1;

    private static final String MAP = "map-";
    private static final String FENCES = "fences-";

    private static SettingKey key(String name) {
        return new SettingKey(SettingKey.PARTITIONER, name);
    }

    /** Returns whether this class reads the setting. */
    public static boolean describesTopics(SettingKey key) {
        return key.namespace().equals(SettingKey.PARTITIONER)
                && (subjectOf(key) != ALL_TOPICS
                        || List.of(FIRST_UNIFIED_QUEUE, FIRST_SPREAD_QUEUE, ShardCounts.KEY)
                                .contains(key));
    }

    /** Returns the first queue number of the topic that a setting describes, or {@link #ALL_TOPICS}. */
    public static int subjectOf(SettingKey key) {
        String name = key.key();
        return name.startsWith(MAP) || name.startsWith(FENCES)
                ? Integer.parseInt(name.substring(name.indexOf('-') + 1))
                : ALL_TOPICS;
    }

    /** Returns the topic of a record of either form. */
    public Topic read(TopicPut put) {
        TopicPart part = put.part();
        return new Topic(put.config(), put.queueNos(), part == null ? translate(put) : part, part == null);
    }

    private TopicPart translate(TopicPut put) {
        int id = put.queueNos()[0];
        int queues = put.queueNos().length;
        String own = settings.apply(key(MAP + id));
        PartitionFormula formula = own == null ? counts().initialMap(id) : PartitionFormula.parse(own);
        boolean isUnified = covers(FIRST_UNIFIED_QUEUE, id);
        Partitioning partitioning = new Partitioning(id, null, isUnified, isUnified && covers(FIRST_SPREAD_QUEUE, id))
                .withMap(formula == null || !Names.isShardedTopic(put.config().name()) ? null : formula.toMap(queues));
        return new TopicPart(partitioning, 0, queues, isUnified, Fences.parse(settings.apply(key(FENCES + id))));
    }

    private boolean covers(SettingKey firstQueue, int id) {
        String first = settings.apply(firstQueue);
        return first != null && id >= Integer.parseInt(first);
    }

    private ShardCounts counts() {
        return ShardCounts.parse(settings.apply(ShardCounts.KEY));
    }

    /** Returns the records that delete the topic's own settings. */
    public List<ControlRecord> delete(Topic topic) {
        return Stream.of(key(MAP + topic.queueNo(0)), key(FENCES + topic.queueNo(0)))
                .filter(key -> settings.apply(key) != null)
                .<ControlRecord>map(SettingDeleted::new)
                .toList();
    }
}
