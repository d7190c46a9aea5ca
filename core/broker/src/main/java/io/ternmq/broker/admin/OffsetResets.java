package io.ternmq.broker.admin;

import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.ConsumerKind;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.CommittedOffset;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Resets the offsets of consumer groups. Admin threads only. */
public final class OffsetResets {
    private final ShardAccess shard;

    OffsetResets(ShardAccess shard) {
        this.shard = shard;
    }

    public enum Edge {
        /** The oldest retained message. */
        EARLIEST,
        /** After the newest message. */
        LATEST
    }

    /**
     * The target of a reset. Exactly one of edge, time and offset must be given.
     *
     * @param partition null for all
     * @param time resets to the first message stored at or after this time
     * @param offset requires a partition
     */
    public record Target(
            String topic,
            @Nullable Integer partition,
            @Nullable Edge edge,
            @Nullable Instant time,
            @Nullable Long offset) {
        public Target {
            long targetCount = Stream.<@Nullable Object>of(edge, time, offset)
                    .filter(Objects::nonNull)
                    .count();
            if (targetCount != 1) {
                throw AdminErrors.illegal("to, time, offset: " + targetCount + " of them (expected: exactly one)");
            }
            if (offset != null && partition == null) {
                throw AdminErrors.illegal("partition: none (expected: one, since there is an offset)");
            }
        }
    }

    /**
     * The effect of a reset.
     *
     * @param again the number of consumed messages that will be redelivered
     * @param skipped the number of waiting messages that will be skipped
     * @param isDone false for a preview
     */
    public record Reset(
            String group, String topic, long again, long skipped, boolean isDone, List<PartitionReset> partitions) {}

    /**
     * The effect of a reset on one partition.
     *
     * @param from the previous committed offset; null if there was none
     * @param to the new offset
     */
    public record PartitionReset(int partition, @Nullable Long from, long to) {}

    /**
     * Resets a group's offsets durably and notifies its members.
     *
     * @param isPreview whether to only compute the effect
     */
    public Reset reset(String group, Target target, boolean isPreview) {
        Reset plan = plan(group, target);
        if (isPreview) {
            return plan;
        }
        rejectIfPullConsumers(plan.group);
        Reset done = store(plan);
        Map<Integer, Long> offsets = new LinkedHashMap<>();
        done.partitions.forEach(partition -> offsets.put(partition.partition, partition.to));
        shard.broker().consumerInspector().resetOffsets(plan.group, plan.topic, offsets);
        return done;
    }

    /**
     * Resets a group's offsets durably, even while pull consumers are connected. The caller must notify them.
     *
     * @param maySkip whether offsets may move forward; if not, such partitions stay unchanged
     */
    public Reset resetReaders(String group, Target target, boolean maySkip) {
        Reset plan = plan(group, target);
        List<PartitionReset> partitions = plan.partitions.stream()
                .map(reset -> maySkip || reset.from == null || reset.from >= reset.to
                        ? reset
                        : new PartitionReset(reset.partition, reset.from, reset.from))
                .toList();
        return store(new Reset(plan.group, plan.topic, plan.again, plan.skipped, false, partitions));
    }

    /**
     * Copies one group's offsets to another, for one topic or, if null, for all. Partitions without a source offset
     * stay unchanged.
     */
    public void copy(String from, String to, @Nullable String onlyTopic) {
        Consumption consumption = new Consumption(shard);
        Collection<String> topics = onlyTopic == null ? consumption.topics(from) : List.of(onlyTopic);
        store(
                to,
                consumption.of(from, topics).stream()
                        .filter(Consumption.PartitionOffsets::hasCommitted)
                        .map(source -> new CommittedOffset(to, source.topic(), source.partition(), source.committed()))
                        .toList());
    }

    private Reset plan(String group, Target target) {
        String name = shard.group(group).name();
        Topic topic = shard.topic(target.topic);
        int[] partitions = partitions(topic, target.partition);
        List<Long> committed = shard.execute(outcome -> StateCommands.readProgress(
                progress -> IntStream.of(partitions)
                        .mapToObj(queueId -> progress.get(name, topic.name(), queueId))
                        .toList(),
                outcome));
        List<PartitionReset> resets = new ArrayList<>();
        long again = 0;
        long skipped = 0;
        for (int i = 0; i < partitions.length; i++) {
            int queueNo = topic.queueNo(partitions[i]);
            long begin = shard.shard().queues().minOffset(queueNo);
            long from = Math.max(committed.get(i), begin);
            long to = offset(queueNo, target);
            again += Math.max(0, from - Math.max(to, begin));
            skipped += Math.max(0, to - from);
            resets.add(new PartitionReset(partitions[i], committed.get(i) < 0 ? null : committed.get(i), to));
        }
        return new Reset(name, topic.name(), again, skipped, false, resets);
    }

    private Reset store(Reset plan) {
        store(
                plan.group,
                plan.partitions.stream()
                        .map(reset -> new CommittedOffset(plan.group, plan.topic, reset.partition, reset.to))
                        .toList());
        return new Reset(plan.group, plan.topic, plan.again, plan.skipped, true, plan.partitions);
    }

    private void store(String group, List<CommittedOffset> offsets) {
        List<CommittedOffset> unused =
                shard.changeGroup(group, outcome -> StateCommands.resetOffsets(offsets, outcome));
    }

    /** Pull consumers track their own position and ignore a reset from the server. */
    private void rejectIfPullConsumers(String group) {
        ConsumerGroupView members = shard.broker().membership().consumers(group);
        if (members != null && members.kind().fetch() == ConsumerKind.Fetch.PULL) {
            throw AdminErrors.illegal(
                    "members of " + group + ": " + members.members().size()
                            + " pull consumers are connected and would ignore the reset (expected: none)");
        }
    }

    /** Members that read by offset would soon overwrite the new offset with their next commit. */
    private void rejectIfOffsetReaders(String group) {
        ConsumerGroupView members = shard.broker().membership().consumers(group);
        if (members != null && members.kind().fetch() != ConsumerKind.Fetch.LEASE) {
            throw AdminErrors.illegal(
                    "members of " + group + ": " + members.members().size()
                            + " are connected that read by offset (expected: none; use an offset reset, which notifies them)");
        }
    }

    /** Stores the offsets durably. Throws while members that would overwrite them are connected. */
    void seek(String group, List<CommittedOffset> offsets) {
        rejectIfOffsetReaders(group);
        store(group, offsets);
    }

    private int[] partitions(Topic topic, @Nullable Integer only) {
        if (only == null) {
            return IntStream.range(0, shard.readableQueues(topic)).toArray();
        }
        if (!topic.hasQueue(only)) {
            throw AdminErrors.illegal("partition: " + only + " (expected: 0.." + (topic.queueCount() - 1) + ")");
        }
        return new int[] {only};
    }

    private long offset(int queueNo, Target target) {
        long begin = shard.shard().queues().minOffset(queueNo);
        long end = shard.shard().queues().maxOffset(queueNo);
        if (target.offset != null) {
            if (target.offset < begin || target.offset > end) {
                throw AdminErrors.illegal("offset: " + target.offset + " (expected: " + begin + ".." + end + ")");
            }
            return target.offset;
        }
        if (target.time != null) {
            return shard.shard().reader().offsetOfTime(queueNo, target.time.toEpochMilli(), shard.scratch());
        }
        return target.edge == Edge.EARLIEST ? begin : end;
    }
}
