package io.ternmq.shard.command;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.Partitioning;
import io.ternmq.shard.catalog.ShardCount;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicPart;
import io.ternmq.shard.record.TopicPut;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.state.TopicTable;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the records that create and change topics. The metadata shard places the partitions and numbers each change
 * of their count. Every shard then stores its own end offsets as that change's {@linkplain Fences fence}.
 */
public final class TopicChanges {
    private TopicChanges() {}

    /**
     * Creates or updates a topic whose queues are counted per shard. A topic that gains queues gets that many in every
     * shard, because its keys move anyway at that moment.
     */
    public static Topic put(Decision decision, TopicConfig config) {
        return put(decision, config, mapFor(decision, config));
    }

    private static @Nullable PartitionMap mapFor(Decision decision, TopicConfig config) {
        Topic existing = decision.state().topics().get(config.name());
        ShardCount shards = decision.state().shardCount();
        if (existing == null) {
            return shards.latest() > 0 && Names.isShardedTopic(config.name())
                    ? PartitionMap.uniform(shards.latest(), config.queueCount())
                    : null;
        }
        PartitionMap map = shards.mapOf(existing);
        return map == null || config.queueCount() <= map.queuesMax()
                ? map
                : map.filledTo(shards.latest(), config.queueCount());
    }

    /** Creates or updates a topic with a list that extends its present one. */
    static Topic put(Decision decision, TopicConfig config, @Nullable PartitionMap map) {
        Topic existing = decision.state().topics().get(config.name());
        if (map != null
                && config.isPrioritized()
                && map.activeCount(config.writeQueues()) != map.shardCount() * config.writeQueues()) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "partitions: " + map.activeCount(config.writeQueues()) + " in " + map.shardCount()
                            + " shards (expected: equally many in each, since they are the topic's priorities)");
        }
        if (existing == null) {
            return store(decision, created(decision, config, map));
        }
        PartitionMap before = decision.state().shardCount().mapOf(existing);
        boolean movesKeys = config.writeQueues() != existing.config().writeQueues()
                || (before != null
                        && map != null
                        && before.activeCount(config.writeQueues()) != map.activeCount(config.writeQueues()));
        boolean isFenced = movesKeys && definesTopic(decision, existing);
        int epoch = existing.fences().epoch() + (isFenced ? 1 : 0);
        Topic topic = changed(decision, config, existing.partitioning().withMap(map), existing.shard(), epoch);
        String problem = isFenced ? topic.fences().problem() : null;
        if (problem != null) {
            throw new RejectedException(ErrorCode.ILLEGAL, problem);
        }
        return store(decision, topic);
    }

    static boolean definesTopic(Decision decision, Topic topic) {
        return Names.isShardedTopic(topic.name()) && !decision.state().table().contains(Deletion.APPLIED_VERSION);
    }

    /**
     * Stores a topic that the metadata shard has accepted, perhaps by an older version's rules.
     *
     * @param shared null if the metadata shard does not share it
     * @param shard the number of this shard
     * @param epoch that of the metadata shard's fences, or null if it is unknown; it falls only by a restore or a rescue
     */
    public static Topic copy(
            Decision decision, TopicConfig config, @Nullable Partitioning shared, int shard, @Nullable Integer epoch) {
        Topic existing = decision.state().topics().get(config.name());
        Partitioning own = existing == null
                ? newPartitioning(decision, null)
                : existing.partitioning().withMap(null);
        int ownEpoch = existing == null ? 0 : existing.fences().epoch();
        return store(
                decision,
                changed(
                        decision,
                        config,
                        shared == null ? own : shared,
                        shared == null ? 0 : shard,
                        epoch == null ? ownEpoch : epoch));
    }

    /** Creates a topic whatever the limits. */
    static void create(Decision decision, TopicConfig config) {
        Topic topic = created(decision, config, mapFor(decision, config));
        DeclaredOffsets offsets = DeclaredOffsets.ofNewQueues(decision, topic, 0);
        decision.append(TopicPut.of(topic));
        offsets.append();
    }

    private static Topic created(Decision decision, TopicConfig config, @Nullable PartitionMap map) {
        return changed(decision, config, newPartitioning(decision, map), 0, 0);
    }

    private static Partitioning newPartitioning(Decision decision, @Nullable PartitionMap map) {
        ShardState state = decision.state();
        return new Partitioning(
                state.topics().createdQueueCount(),
                map,
                true,
                state.shardCount().latest() > 0);
    }

    /** Returns the topic as it will be. */
    static Topic changed(Decision decision, TopicConfig config, Partitioning partitioning, int shard, int epoch) {
        TopicTable topics = decision.state().topics();
        Topic existing = topics.get(config.name());
        int queueCount = Math.max(
                existing == null ? 0 : existing.queueCount(),
                TopicPart.partitionCount(config.name(), partitioning.map(), shard, config.queueCount()));
        boolean hasUnifiedQueues =
                existing == null ? partitioning.isUnified() : existing.part().hasUnifiedQueues();
        var part = new TopicPart(partitioning, shard, queueCount, hasUnifiedQueues, fences(decision, existing, epoch));
        return new Topic(config, topics.queueNosFor(config.name(), queueCount), part, false);
    }

    private static Fences fences(Decision decision, @Nullable Topic existing, int epoch) {
        if (epoch == 0) {
            return Fences.NONE;
        } else if (existing == null) {
            return new Fences(List.of(new Fences.Fence(epoch, List.of(0L))));
        } else if (epoch == existing.fences().epoch()) {
            return existing.fences();
        }
        List<Long> ends =
                IntStream.of(existing.queueNos()).mapToObj(decision::nextOffset).toList();
        // A queue that this batch has added is not in the index yet.
        return existing.fences()
                .with(
                        new Fences.Fence(epoch, ends),
                        queue -> queue >= ends.size() || ends.get(queue) == 0
                                ? 0
                                : decision.minOffset(existing.queueNo(queue)));
    }

    private static Topic store(Decision decision, Topic topic) {
        Topic existing = decision.state().topics().get(topic.name());
        if (existing == null) {
            StateCommands.rejectIfBeingDeleted(decision, Deletion.Kind.TOPIC, topic.name());
        } else if (existing.config().equals(topic.config()) && existing.part().equals(topic.part())) {
            return existing;
        }
        StateCommands.requireMemory(decision, topic, existing);
        int bytes = TopicPut.of(topic).encodedBytes();
        String problem = decision.limits().commandProblem(bytes);
        if (problem != null) {
            throw new RejectedException(ErrorCode.TOO_LARGE, "the partitions of '" + topic.name() + "': " + problem);
        }
        decision.requireSpace((long) Decision.RECORDS_BYTES + bytes);
        DeclaredOffsets offsets = DeclaredOffsets.ofNewQueues(
                        decision, topic, existing == null ? 0 : existing.queueCount())
                .admitted();
        decision.append(TopicPut.of(topic));
        offsets.append();
        return topic;
    }

    /** Appends as many of the topics as fit one command, and returns whether those were all. */
    public static boolean appendSome(Decision decision, Iterator<TopicPut> topics) {
        for (long bytes = 0; bytes < Decision.RECORDS_BYTES / 2 && topics.hasNext(); ) {
            TopicPut put = topics.next();
            bytes += put.encodedBytes();
            decision.append(put);
        }
        return !topics.hasNext();
    }
}
