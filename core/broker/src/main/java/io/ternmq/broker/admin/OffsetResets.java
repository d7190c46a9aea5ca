package io.ternmq.broker.admin;

import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.PartitionOffsets;
import io.ternmq.admin.common.PageSize;
import io.ternmq.admin.common.ResetPlan;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.log.index.Holes;
import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.receive.QueueRef;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.claim.AcknowledgedOffsets;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.lease.Leases;
import io.ternmq.shard.record.CommittedOffset;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Resets the offsets of consumer groups. Admin threads only. */
public final class OffsetResets implements OffsetAdmin {
    private final ShardAccess shard;

    OffsetResets(ShardAccess shard) {
        this.shard = shard;
    }

    @Override
    public Reset reset(String group, Target target) {
        ResetPlan plan = plan(group, target, true);
        rejectIfPullConsumers(plan.preview().group());
        return notifyMembers(store(plan));
    }

    @Override
    public Reset forceReset(String group, Target target, boolean maySkip) {
        return notifyMembers(store(plan(group, target, maySkip)));
    }

    private Reset notifyMembers(Reset done) {
        Map<Integer, Long> offsets = new LinkedHashMap<>();
        done.partitions().forEach(reset -> offsets.put(reset.partition(), reset.to()));
        if (!offsets.isEmpty()) {
            shard.broker().consumerInspector().resetOffsets(done.group(), done.topic(), offsets);
        }
        return done;
    }

    @Override
    public List<Given> inFlight(String group, int countMax) {
        PageSize.checkCount(countMax);
        return new InFlight(shard).list(group, topic -> true, countMax);
    }

    @Override
    public List<Given> inFlightIn(String group, List<String> topics, int countMax) {
        PageSize.checkCount(countMax);
        return new InFlight(shard).list(group, Set.copyOf(topics)::contains, countMax);
    }

    @Override
    public List<BlockedKeyView> blockedKeys(String group, int countMax) {
        PageSize.checkCount(countMax);
        return new InFlight(shard).blockedKeys(group, topic -> true, countMax);
    }

    @Override
    public List<BlockedKeyView> blockedKeysIn(String group, List<String> topics, int countMax) {
        PageSize.checkCount(countMax);
        return new InFlight(shard).blockedKeys(group, Set.copyOf(topics)::contains, countMax);
    }

    @Override
    public List<FairKeyView> fairKeys(String group, int countMax) {
        PageSize.checkCount(countMax);
        return new InFlight(shard).fairKeys(group, countMax);
    }

    @Override
    public Checkpoint checkpoint(String group, String topic, int queueId) {
        ShardAccess.requireQueue(shard.topic(topic), queueId);
        return new InFlight(shard).checkpoint(new QueueRef(shard.group(group).name(), topic, queueId));
    }

    @Override
    public long removedCount(String topicName, int queueId, long from, long to) {
        Topic topic = shard.topic(topicName);
        ShardAccess.requireQueue(topic, queueId);
        return Holes.countRemoved(shard.queues(), topic.queueNo(queueId), from, to);
    }

    @Override
    public List<String> heldBackTopics() {
        return shard.catalog().topics().stream()
                .filter(topic -> IntStream.of(topic.queueNos())
                        .anyMatch(queueNo -> shard.queues().heldPosition(queueNo) != Long.MAX_VALUE))
                .map(Topic::name)
                .toList();
    }

    @Override
    public void copy(String to, String from, @Nullable String onlyTopic) {
        Consumption consumption = new Consumption(shard);
        Collection<String> topics = onlyTopic == null ? consumption.topics(from) : List.of(onlyTopic);
        store(
                to,
                consumption.of(from, topics).stream()
                        .filter(PartitionOffsets::hasCommitted)
                        .map(source -> new CommittedOffset(to, source.topic(), source.partition(), source.committed()))
                        .toList());
    }

    @Override
    public Reset preview(String group, Target target) {
        return plan(group, target, true).preview();
    }

    private ResetPlan plan(String group, Target target, boolean maySkip) {
        String name = shard.group(group).name();
        Topic topic = shard.topic(target.topic());
        int[] queueIds = shard.queueIds(topic, target.partition());
        record Consumed(long committed, AcknowledgedOffsets acknowledged) {}
        List<Consumed> consumed = shard.progress(progress -> IntStream.of(queueIds)
                .mapToObj(queueId -> new Consumed(
                        progress.get(name, topic.name(), queueId), progress.acknowledged(name, topic.name(), queueId)))
                .toList());
        List<ResetPlan.Position> positions = IntStream.range(0, queueIds.length)
                .mapToObj(i -> position(topic, queueIds[i], consumed.get(i).committed, consumed.get(i).acknowledged))
                .toList();
        return ResetPlan.of(name, target, maySkip, positions, time -> offsetsAt(topic, queueIds, time));
    }

    private ResetPlan.Position position(Topic topic, int queueId, long committed, AcknowledgedOffsets acknowledged) {
        int queueNo = topic.queueNo(queueId);
        return new ResetPlan.Position(
                queueId,
                shard.queues().minOffset(queueNo),
                shard.queues().maxOffset(queueNo),
                committed < 0 ? null : committed,
                Math.max(committed, acknowledged.end()),
                acknowledged.open(),
                shard.label(),
                shard.partitionNumber(topic.name(), queueId));
    }

    private Map<Integer, Long> offsetsAt(Topic topic, int[] queueIds, Instant time) {
        Map<Integer, Long> offsets = new LinkedHashMap<>();
        for (int queueId : queueIds) {
            offsets.put(
                    queueId, shard.reader().offsetOfTime(topic.queueNo(queueId), time.toEpochMilli(), shard.scratch()));
        }
        return offsets;
    }

    private Reset store(ResetPlan plan) {
        Reset done = plan.done();
        store(
                done.group(),
                plan.offsets().entrySet().stream()
                        .map(offset ->
                                new CommittedOffset(done.group(), done.topic(), offset.getKey(), offset.getValue()))
                        .toList());
        return done;
    }

    private void store(String group, List<CommittedOffset> offsets) {
        shard.principal().requireManageGroup(group);
        rejectIfKafkaConsumers(group);
        shard.<List<CommittedOffset>>changeGroup(group, outcome -> StateCommands.resetOffsets(offsets, outcome));
    }

    private void rejectIfKafkaConsumers(String group) {
        int members = shard.broker().coordinatedMembers().count(group);
        if (members > 0) {
            throw AdminErrors.illegal("members of " + group + ": " + members
                    + " Kafka consumers are active and would overwrite the new offsets; stop them first");
        }
    }

    /** Pull consumers track their own position and ignore a reset from the server. */
    private void rejectIfPullConsumers(String group) {
        ConsumerGroupView members = shard.membership().consumers(group);
        if (members != null && members.kind().fetch() == ConsumerKind.Fetch.PULL) {
            throw AdminErrors.illegal("members of " + group + ": "
                    + Members.byClient(members.members()).size()
                    + " pull consumers are connected and would ignore the reset; stop them first");
        }
    }

    /** Rejects the reset if any member reads by offset, because its next commit would overwrite the new offset. */
    private void rejectIfOffsetReaders(String group) {
        ConsumerGroupView members = shard.membership().consumers(group);
        if (members != null && members.kind().fetch() != ConsumerKind.Fetch.LEASE) {
            throw AdminErrors.illegal("members of " + group + ": "
                    + Members.byClient(members.members()).size()
                    + " are connected that read by offset; stop them, or use an offset reset, which notifies them");
        }
    }

    @Override
    public void skip(String group, String topicName, int queueId, long offset) {
        Topic topic = shard.topic(topicName);
        ShardAccess.requireQueue(topic, queueId);
        QueueRef queue = new QueueRef(shard.group(group).name(), topic.name(), queueId);
        Leases.MessageProgress before = shard.changeGroup(
                queue.group(), outcome -> shard.shard().leases().skip(queue, offset, outcome));
        if (before.lease() == null && needsReset(topic, queue, offset, before)) {
            store(queue.group(), List.of(new CommittedOffset(queue.group(), topic.name(), queueId, offset + 1)));
        }
    }

    @Override
    public Skip previewSkip(String group, String topicName, int queueId, long offset) {
        Topic topic = shard.topic(topicName);
        ShardAccess.requireQueue(topic, queueId);
        QueueRef queue = new QueueRef(shard.group(group).name(), topic.name(), queueId);
        Leases.MessageProgress found =
                shard.execute(outcome -> shard.shard().leases().find(queue, offset, outcome));
        if (found.lease() == null && needsReset(topic, queue, offset, found)) {
            rejectIfKafkaConsumers(queue.group());
        }
        return new Skip(offset, found.lease() == null ? 0 : found.lease().attempts());
    }

    /** Returns whether the committed offset must move past a message that is not in flight, or throws if it cannot. */
    private boolean needsReset(Topic topic, QueueRef queue, long offset, Leases.MessageProgress before) {
        int queueId = queue.queueId();
        long next = shard.progress(progress -> progress.get(queue.group(), topic.name(), queueId));
        int queueNo = topic.queueNo(queueId);
        long first = Holes.skip(
                shard.queues(), queueNo, Math.max(next, shard.queues().minOffset(queueNo)));
        if (offset != first) {
            throw AdminErrors.illegal("offset: " + offset + " (expected: " + first
                    + ", the group's next offset, or that of an unacknowledged message)");
        }
        if (offset >= shard.queues().maxOffset(queueNo)) {
            throw AdminErrors.illegal(
                    "offset: " + offset + " is the partition's end (expected: that of a stored message)");
        }
        if (before.isDelivered()) {
            return false; // acknowledged but not yet committed; a reset would redeliver the later messages
        }
        rejectIfOffsetReaders(queue.group());
        return true;
    }
}
