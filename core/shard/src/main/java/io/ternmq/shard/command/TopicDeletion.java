package io.ternmq.shard.command;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.legacy.RetentionUntilText;
import io.ternmq.shard.record.StateChanged;
import io.ternmq.shard.record.TopicDeleted;
import io.ternmq.shard.state.DelayCursors;
import io.ternmq.shard.state.ShardState;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Decides the records of a topic's deletion. What the deletion leaves to later work is stored in the log, so that
 * work survives a failover.
 */
public final class TopicDeletion {
    /** The number of names whose {@linkplain DeletedTopics deletion is remembered}; the oldest is forgotten first. */
    public static final int REMEMBERED_MAX = 10_000;

    /** Exists while timers and half messages stored before the log position in its value may have lost their topic. */
    public static final StateKey<Long> SWEEP_BEFORE =
            StateType.of(StateKind.SWEEP_BEFORE, Long.class).key();

    /** Exists while per-topic retention is active, which also frees the space of purged and deleted topics. */
    public static final StateKey<Long> RETENTION_UNTIL = StateType.of(
                    StateKind.RETENTION_UNTIL, Long.class, new RetentionUntilText())
            .key();

    /** The value of {@link #RETENTION_UNTIL} until retention has chosen the position at which it ends. */
    public static final long OPEN = Long.MAX_VALUE;

    private TopicDeletion() {}

    /** Deletes a topic. Returns the log position of the deletion, or empty if the topic does not exist. */
    public static OptionalLong decide(Decision decision, String topic) {
        Optional<TopicDeleted> deleted = decision.state().topics().decideDelete(topic);
        OptionalLong position =
                deleted.isEmpty() ? OptionalLong.empty() : OptionalLong.of(append(decision, deleted.get()));
        decision.progress().discardTopic(topic);
        return position;
    }

    /** Counts a topic's stored messages and its timers, including those that are not committed yet. */
    public static long messageCount(Decision decision, Topic topic) {
        long count = decision.state().timers().pendingCount(topic.name());
        for (int queueId = 0; queueId < topic.queueCount(); queueId++) {
            long end = decision.nextOffset(topic.queueNo(queueId));
            count += Math.max(0, end - UnconsumedMessages.first(decision, topic, queueId));
        }
        return count;
    }

    private static long append(Decision decision, TopicDeleted deleted) {
        ShardState state = decision.state();
        boolean mayHaveWaiting = state.timers().pendingCount(deleted.topic()) > 0
                || state.halfMessages().count() > 0;
        boolean mayHaveMessages = mayHaveWaiting
                || hasDelayed(decision)
                || IntStream.of(deleted.queueNos()).anyMatch(queueNo -> decision.nextOffset(queueNo) > 0);
        decision.requireSpace(Decision.RECORDS_BYTES);
        Topic topic = Objects.requireNonNull(state.topics().get(deleted.topic()));
        Set<String> groups = decision.progress().groups(topic.name());
        for (int queueId = 0; queueId < topic.queueCount(); queueId++) {
            long end = decision.nextOffset(topic.queueNo(queueId));
            UnconsumedMessages.discard(decision, DiscardReason.TOPIC_DELETED, topic, groups, queueId, end);
        }
        state.topics().legacy().delete(topic).forEach(decision::append);
        FormerPlacement.remember(decision, topic);
        UserPartitions.remove(decision, deleted.topic());
        for (StateId marks : List.copyOf(state.table().ids(StateKind.RESOLVED_PAGE, topic.name()))) {
            decision.append(new StateChanged(marks, null));
        }
        decision.append(deleted);
        long position = decision.lastRecordPosition();
        forgetOldest(decision, DeletedTopics.key(deleted.topic()));
        decision.put(DeletedTopics.key(deleted.topic()), position);
        if (mayHaveWaiting) {
            decision.put(SWEEP_BEFORE, position);
        }
        if (mayHaveMessages) {
            decision.put(RETENTION_UNTIL, OPEN);
            ErasureRequests.onDeletion(decision, topic);
        }
        return position;
    }

    private static boolean hasDelayed(Decision decision) {
        Topic levels = decision.state().topics().get(Names.SCHEDULE_TOPIC);
        return levels != null
                && IntStream.rangeClosed(1, DelayCursors.LEVEL_MAX)
                        .anyMatch(level -> decision.nextOffset(levels.queueNo(level - 1))
                                > decision.state().delayCursors().next(level));
    }

    private static void forgetOldest(Decision decision, StateKey<Long> added) {
        StateTable table = decision.state().table();
        if (table.count(Deletion.TOPIC_POSITIONS) >= REMEMBERED_MAX && !table.contains(added)) {
            table.keys(Deletion.TOPIC_POSITIONS).stream()
                    .min(Comparator.comparingLong(key -> table.getOrDefault(key, 0L)))
                    .ifPresent(oldest -> {
                        decision.delete(oldest);
                        FormerPlacement.forget(decision, oldest.id().names().get(0));
                    });
        }
    }
}
