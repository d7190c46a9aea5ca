package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.log.index.Holes;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.RetryHold;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.FirstStarts;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.command.SubscribedTopics;
import io.ternmq.shard.record.ParkedLeaseState;
import io.ternmq.shard.state.GroupRows;
import io.ternmq.shard.state.PendingProgress;
import io.ternmq.shard.state.ShardState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Finds the messages that this shard's groups are still owed. The server's retention time deletes none of them. A group
 * holds a topic from its subscription on, and its retry topic always. Shard thread only.
 */
public final class GroupHolds {
    private static final int SWEPT_ROWS_MAX = 256;

    private final CommitLog log;
    private final ShardState state;
    private final PendingProgress progress;

    public GroupHolds(CommitLog log, ShardState state, PendingProgress progress) {
        this.log = log;
        this.state = state;
        this.progress = progress;
    }

    /** Returns whether the topic's messages wait for a consumer even if no group consumes it. */
    static boolean keepsUnresolved(String topic) {
        return Names.isDeadLetterTopic(topic) || topic.equals(Names.UNDELIVERED_TOPIC);
    }

    /** Visits each group with each topic that it holds. */
    void forEach(BiConsumer<String, String> action) {
        GroupRows.forEachConsumed(progress, state.table(), (group, topic) -> {
            if (Names.isConsumerGroup(group)) {
                action.accept(group, topic);
            }
        });
    }

    /** Returns the topics of each group, also those that MQTT's subscribers get. */
    Map<String, List<String>> topicsByGroup() {
        Map<String, List<String>> topics = new HashMap<>();
        GroupRows.forEachConsumed(
                progress,
                state.table(),
                (group, topic) -> topics.computeIfAbsent(group, absent -> new ArrayList<>())
                        .add(topic));
        return topics;
    }

    /** Returns the groups of these topics, by topic. */
    Map<String, Set<String>> groups(Collection<String> topics) {
        Map<String, Set<String>> groups = new HashMap<>();
        topics.forEach(topic -> groups.put(topic, new HashSet<>()));
        GroupRows.forEachConsumed(progress, state.table(), (group, topic) -> {
            Set<String> known = groups.get(topic);
            if (known != null) {
                known.add(group);
            }
        });
        return groups;
    }

    /** Returns the holds by topic. A group without a valid offset in a queue holds all of it. */
    Map<String, Hold> of(Collection<Topic> topics) {
        Map<String, Hold> holds = new HashMap<>();
        topics.forEach(topic -> holds.put(topic.name(), withoutGroups(topic)));
        GroupRows.forEachConsumed(progress, state.table(), (group, name) -> {
            Hold hold = holds.get(name);
            Topic topic = hold == null ? null : state.topics().get(name);
            if (hold == null || topic == null) {
                return;
            }
            if (group.equals(Names.MQTT_GROUP)) {
                hold.markTailed();
            }
            if (Names.isConsumerGroup(group)) {
                add(hold, topic, group);
            }
        });
        return holds;
    }

    /** Adds a group, which may be known only to another shard. */
    void add(Hold hold, Topic topic, String group) {
        for (int queueId = 0; queueId < topic.queueCount(); queueId++) {
            int queueNo = topic.queueNo(queueId);
            long stored = progress.get(group, topic.name(), queueId);
            long end = log.nextOffset(queueNo);
            if (stored < 0 && !progress.firstReads().hasGrown(queueNo, end)) {
                hold.markUndecided(queueId);
            } else {
                hold.add(group, queueId, stored < 0 || stored > end ? 0 : stored);
            }
        }
    }

    private Hold withoutGroups(Topic topic) {
        Hold hold = Hold.none(topic.queueCount());
        if (Names.isRetryTopic(topic.name())) {
            String group = Names.groupOfRetryTopic(topic.name());
            if (state.groups().get(group) != null && !state.progress().contains(group, topic.name())) {
                add(hold, topic, group);
            }
        }
        boolean hasLateStarts = state.table().count(FirstStarts.TYPE) > 0;
        for (int queueId = 0; hasLateStarts && queueId < topic.queueCount(); queueId++) {
            if (hasSkippedMessages(topic.queueNo(queueId))) {
                hold.markLateStart(queueId);
            }
        }
        return hold;
    }

    private boolean hasSkippedMessages(int queueNo) {
        Long start = state.table().get(FirstStarts.key(queueNo));
        return start != null && Holes.skip(log.queues(), queueNo, log.queues().minOffset(queueNo)) < start;
    }

    /** Returns whether a message that is owed may be stored before the log position. */
    boolean keepsBefore(long position) {
        List<Topic> topics = new ArrayList<>();
        state.topics().forEach(topic -> {
            if (!topic.isCompacted()) { // a trim copies their latest messages
                topics.add(topic);
            }
        });
        Map<String, Hold> holds = of(topics);
        for (Topic topic : topics) {
            Hold hold = holds.getOrDefault(topic.name(), Hold.unknown(topic.queueCount()));
            for (int queueId = 0; queueId < topic.queueCount(); queueId++) {
                int queueNo = topic.queueNo(queueId);
                long owed = keepsUnresolved(topic.name()) ? hold.consumed(queueId) : hold.offset(queueId);
                if (Math.max(owed, log.queues().minOffset(queueNo))
                        < log.queues().endBefore(queueNo, position)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns, by queue number, the first offset under a {@link RetryHold}, which even a topic's own time spares. */
    Map<Integer, Long> retried(long nowMs) {
        Map<Integer, Long> firsts = new HashMap<>();
        state.leases().forEach(queue -> {
            Topic topic = state.topics().get(queue.topic());
            if (topic == null
                    || !topic.hasQueue(queue.queueId())
                    || !topic.retention().isDeclared()) {
                return;
            }
            int queueNo = topic.queueNo(queue.queueId());
            long begin = log.queues().minOffset(queueNo);
            ParkedLeaseState.of(queue).open().stream()
                    .filter(message -> message.offset() >= begin
                            && RetryHold.applies(
                                    message.attempts(), message.isHeld(), Math.abs(message.visibleMs()), nowMs))
                    .findFirst()
                    .ifPresent(message -> firsts.merge(queueNo, message.offset(), Math::min));
        });
        return firsts;
    }

    /** Stores pending subscriptions. Forgets the reads of deleted queues, and late starts whose messages are gone. */
    public void sweep(Consumer<Command> executor) {
        if (!progress.subscriptions().all().isEmpty()) {
            executor.accept(new InternalCommand(SubscribedTopics::storePending));
        }
        progress.firstReads().retain(state.topics()::isLive);
        List<StateKey<Long>> ended = state.table().keys(FirstStarts.TYPE).stream()
                .filter(key -> {
                    int queueNo = Integer.parseInt(key.name(0));
                    return !state.topics().isLive(queueNo)
                            || log.queues().minOffset(queueNo) >= state.table().getOrDefault(key, 0L);
                })
                .limit(SWEPT_ROWS_MAX)
                .toList();
        if (!ended.isEmpty() && log.hasHeadroom(Decision.RECORDS_BYTES)) {
            executor.accept(new InternalCommand(decision -> ended.forEach(decision::delete)));
        }
    }
}
