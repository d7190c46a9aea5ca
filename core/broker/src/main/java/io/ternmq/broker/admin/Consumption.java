package io.ternmq.broker.admin;

import io.ternmq.admin.Owed;
import io.ternmq.admin.PartitionOffsets;
import io.ternmq.broker.core.StoreTimes;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.log.index.Holes;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.state.GroupRows;
import io.ternmq.shard.state.PendingProgress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the offsets of consumer groups, and counts what they are {@linkplain Owed owed} in each partition. Every lag of
 * a shard is a sum of these counts. Admin threads only.
 */
public final class Consumption {
    private final ShardAccess shard;

    /** Returns a message's store time in epoch milliseconds; negative if there is no such message. */
    interface StoreTimeLookup {
        long of(int queueNo, long offset);
    }

    Consumption(ShardAccess shard) {
        this.shard = shard;
    }

    /** Returns the group's position in each readable partition of the topics. Unknown topics are skipped. */
    public List<PartitionOffsets> of(String group, Collection<String> topics) {
        List<Topic> known = known(topics);
        return shard.progress(progress -> read(progress, group, known));
    }

    /** Like {@link #of(String, Collection)}, for several groups in one command. */
    Map<String, List<PartitionOffsets>> of(Map<String, Set<String>> topicsByGroup) {
        Map<String, List<Topic>> known = new HashMap<>();
        topicsByGroup.forEach((group, topics) -> known.put(
                group,
                topics.stream()
                        .flatMap(name ->
                                Stream.ofNullable(shard.broker().catalog().topic(name)))
                        .toList()));
        return known.isEmpty()
                ? Map.of()
                : shard.progress(progress -> known.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, each -> read(progress, each.getKey(), each.getValue()))));
    }

    private List<Topic> known(Collection<String> topics) {
        return topics.stream()
                .sorted()
                .flatMap(name -> Stream.ofNullable(shard.find(name)))
                .toList();
    }

    /** Runs on the shard thread. */
    private List<PartitionOffsets> read(PendingProgress progress, String group, List<Topic> topics) {
        QueueIndex queues = shard.queues();
        List<PartitionOffsets> offsets = new ArrayList<>();
        for (Topic topic : topics) {
            int count = shard.readableQueues(topic);
            for (int queueId = 0; queueId < count; queueId++) {
                int queueNo = topic.queueNo(queueId);
                long begin = queues.minOffset(queueNo);
                long end = queues.maxOffset(queueNo);
                long committed = progress.get(group, topic.name(), queueId);
                long next = Holes.skip(queues, queueNo, Math.max(begin, committed));
                offsets.add(new PartitionOffsets(
                        topic.name(),
                        queueId,
                        committed,
                        progress.inFlight(group, topic.name(), queueId),
                        begin,
                        end,
                        progress.lag(group, topic.name(), queueId, next, end)));
            }
        }
        return offsets;
    }

    /** Returns the topics in which the group has committed offsets. */
    public Set<String> topics(String group) {
        return shard.progress(progress -> progress.topics(group));
    }

    /** Returns the topics in which the group has offsets, or has subscribed to messages that it has not begun with. */
    public Set<String> owingTopics(String group) {
        List<StateKey<Boolean>> subscriptions = shard.broker().catalog().table().keys(GroupRows.SUBSCRIPTION, group);
        return shard.progress(progress -> {
            Set<String> topics = progress.topics(group);
            subscriptions.stream().filter(key -> isOwing(progress, key)).forEach(key -> topics.add(key.name(1)));
            return topics;
        });
    }

    /** Returns, by group, the {@link #owingTopics} in which it has no offsets. */
    Map<String, Set<String>> subscribed() {
        List<StateKey<Boolean>> subscriptions = shard.broker().catalog().table().keys(GroupRows.SUBSCRIPTION);
        return subscriptions.isEmpty()
                ? Map.of()
                : shard.progress(progress -> subscriptions.stream()
                        .filter(key -> isOwing(progress, key))
                        .collect(Collectors.groupingBy(
                                key -> key.name(0), Collectors.mapping(key -> key.name(1), Collectors.toSet()))));
    }

    /** A consumer that starts at the end may commit only after a new message. Until then, it has missed nothing. */
    private boolean isOwing(PendingProgress progress, StateKey<Boolean> subscription) {
        Topic topic = shard.broker().catalog().topic(subscription.name(1));
        QueueIndex queues = shard.queues();
        return topic != null
                && IntStream.range(0, topic.queueCount())
                        .map(topic::queueNo)
                        .anyMatch(queueNo -> queues.maxOffset(queueNo) > queues.minOffset(queueNo)
                                && !progress.firstReads().mayHaveStartedAt(queueNo, queues.maxOffset(queueNo)));
    }

    /**
     * Returns the topics in which the group has committed offsets. If the group's subscriptions are known, only its
     * subscribed topics and retry topics are included.
     */
    public List<String> consumed(String group) {
        ConsumerGroupView members = shard.membership().consumers(group);
        Set<String> subscribed = members == null
                ? Set.of()
                : members.subscriptions().stream().map(TopicSubscription::topic).collect(Collectors.toSet());
        return topics(group).stream()
                .filter(topic -> subscribed.isEmpty() || subscribed.contains(topic) || Names.isRetryTopic(topic))
                .toList();
    }

    /** Returns the groups that have committed offsets in the topic or subscribe to it, sorted by name. */
    public Set<String> groups(String topic) {
        Set<String> groups = new TreeSet<>(shard.<Set<String>>progress(all -> all.groups(topic)));
        for (ConsumerGroupView group : shard.membership().consumerGroups()) {
            if (group.subscriptions().stream()
                    .anyMatch(subscription -> subscription.topic().equals(topic))) {
                groups.add(group.name());
            }
        }
        return groups;
    }

    /** Given the expected groups of each topic, returns, by topic, another group that holds it. */
    public Map<String, String> otherGroups(Map<String, Set<String>> groupsByTopic) {
        return shard.execute(outcome -> StateCommand.read(outcome, decision -> {
            Map<String, String> others = new TreeMap<>();
            GroupRows.forEachConsumed(decision.progress(), decision.state().table(), (group, topic) -> {
                Set<String> known = groupsByTopic.get(topic);
                if (known != null && !known.contains(group) && Names.isConsumerGroup(group)) {
                    others.put(topic, group);
                }
            });
            return others;
        }));
    }

    /** Returns the store time of the message at the offset in epoch milliseconds, or {@link StoreTimes#NONE}. */
    public long storedMs(PartitionOffsets offsets, long offset) {
        Topic topic = shard.topic(offsets.topic());
        return new StoreTimes(shard.shard(), shard.scratch()).at(topic.queueNo(offsets.partition()), offset);
    }

    /** Returns what a group with these offsets is owed in their partition. */
    public Owed owed(String group, PartitionOffsets offsets) {
        return owed(group, offsets, (queueNo, offset) -> shard.reader().storeTimeMs(queueNo, offset, shard.scratch()));
    }

    /** Takes the age, and the size of every message, from the oldest one. */
    Owed owed(String group, PartitionOffsets offsets, StoreTimeLookup times) {
        Topic topic = shard.broker().catalog().topic(offsets.topic());
        if (offsets.lag() == 0 || topic == null || !topic.hasQueue(offsets.partition())) {
            return Owed.nothing(group, offsets.topic());
        }
        int queueNo = topic.queueNo(offsets.partition());
        long oldest = Holes.skip(shard.queues(), queueNo, offsets.next());
        long leased = Math.min(offsets.lag(), offsets.inFlight());
        long storedMs = times.of(queueNo, oldest);
        var entry = new IndexEntries(1);
        boolean isIndexed = storedMs >= 0 && shard.queues().copy(queueNo, oldest, 1, entry) > 0;
        return new Owed(
                group,
                topic.name(),
                offsets.lag() - leased,
                leased,
                0,
                0,
                isIndexed ? offsets.lag() * entry.retainedBytes(0) : 0,
                storedMs < 0 ? 0 : Math.max(0, shard.timeMs() - storedMs),
                isIndexed ? retentionPercent(topic, entry, offsets.end() - oldest, storedMs) : 0);
    }

    /**
     * Returns the percentage of the retention limit (time or size) that the message in the entry has used up. Sizes
     * are estimated from that message. Returns 0 for a compacted topic, which loses only superseded messages.
     *
     * @param count the messages from that one to the end of its queue
     */
    private int retentionPercent(Topic topic, IndexEntries entry, long count, long storedMs) {
        if (topic.isCompacted()) {
            return 0;
        }
        if (topic.retention().isDeclared()) {
            return topic.retention()
                    .usedPercent(shard.shard().retentionAgeMs(storedMs), (double) entry.retainedBytes(0) * count);
        }
        long laterBytes = shard.reader().endPosition() - entry.position(0);
        return new TopicRetention(
                        TopicRetention.DEFAULT, false, shard.shard().retention().bytesMax())
                .usedPercent(0, (double) laterBytes);
    }
}
