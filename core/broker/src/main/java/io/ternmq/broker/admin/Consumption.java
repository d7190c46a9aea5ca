package io.ternmq.broker.admin;

import io.ternmq.admin.PartitionOffsets;
import io.ternmq.broker.core.StoreTimes;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.log.index.Holes;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.state.GroupRows;
import io.ternmq.shard.state.PendingProgress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the offsets of consumer groups per partition. Admin threads only. */
public final class Consumption {
    private final ShardAccess shard;

    Consumption(ShardAccess shard) {
        this.shard = shard;
    }

    /** Returns the group's position in each readable partition of the topics. Unknown topics are skipped. */
    public List<PartitionOffsets> of(String group, Collection<String> topics) {
        List<Topic> known = topics.stream()
                .sorted()
                .flatMap(name -> Stream.ofNullable(shard.find(name)))
                .toList();
        return shard.progress(progress -> read(progress, group, known));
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

    /** Returns the age of the group's next message; 0 if there is none. */
    public long waitingMs(PartitionOffsets offsets) {
        long sinceMs = offsets.lag() == 0 ? StoreTimes.NONE : storedMs(offsets, offsets.next());
        return sinceMs == StoreTimes.NONE ? 0 : Math.max(0, shard.timeMs() - sinceMs);
    }
}
