package io.ternmq.shard.state;

import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.GroupDeleted;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.record.OffsetsDeleted;
import io.ternmq.shard.record.TopicDeleted;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Finds the rows of a consumer group that end with what they describe: the group's and its members' with the group, and
 * an offset's metadata whenever that offset is replaced or deleted. A transaction's pending offset ends with its topic,
 * or with all of its group's offsets. A subscription ends with its group's first offset in the topic.
 */
public final class GroupRows {
    /**
     * By group: all of its offsets in this shard come from Kafka's clients, and no other consumer has used it since. Every
     * commit ends the row, and only a Kafka client's commit writes it again.
     */
    public static final StateType<Boolean> KAFKA_ONLY = StateType.of(StateKind.KAFKA_ONLY, Boolean.class);

    /** By group: nobody has used it in this shard after this time, in epoch milliseconds. Every commit ends the row. */
    public static final StateType<Long> UNUSED = StateType.of(StateKind.GROUP_UNUSED, Long.class);

    /** By group: it was created or changed through the admin interface, and so is never temporary. */
    public static final StateType<Boolean> DECLARED = StateType.of(StateKind.GROUP_DECLARED, Boolean.class);

    /** By Kafka group without members: when it was last used, in epoch milliseconds. It may be somewhat earlier. */
    public static final StateType<Long> LAST_USED = StateType.of(StateKind.GROUP_LAST_USED, Long.class);

    /** By group and topic: a member has subscribed, and the group has no offset there yet. */
    public static final StateType<Boolean> SUBSCRIPTION = StateType.of(StateKind.SUBSCRIPTION, Boolean.class);

    // The indexes of names in the key of a pending offset.
    private static final int PENDING_GROUP = 1;
    private static final int PENDING_TOPIC = 2;

    private GroupRows() {}

    static List<StateId> endedBy(ControlRecord record, StateTable table) {
        return switch (record) {
            case OffsetsCommitted committed -> endedBy(committed, table);
            case OffsetsDeleted deleted -> {
                List<StateId> ended = new ArrayList<>(
                        inTopic(table.ids(StateKind.OFFSET_METADATA, deleted.group()), deleted.topic()));
                ended.addAll(inTopic(table.ids(StateKind.SUBSCRIPTION, deleted.group()), deleted.topic()));
                if (deleted.topic().isEmpty()) {
                    ended.addAll(pendingOffsets(table, PENDING_GROUP, deleted.group()));
                }
                yield ended;
            }
            case TopicDeleted deleted -> {
                List<StateId> ended = new ArrayList<>(inTopic(table.ids(StateKind.OFFSET_METADATA), deleted.topic()));
                ended.addAll(pendingOffsets(table, PENDING_TOPIC, deleted.topic()));
                yield ended;
            }
            case GroupDeleted deleted -> {
                List<StateId> ended = new ArrayList<>(table.ids(StateKind.GROUP_MEMBER, deleted.group()));
                ended.add(new StateId(StateKind.GROUP_STATE, List.of(deleted.group())));
                ended.add(LAST_USED.key(deleted.group()).id());
                ended.add(KAFKA_ONLY.key(deleted.group()).id());
                ended.add(UNUSED.key(deleted.group()).id());
                ended.add(DECLARED.key(deleted.group()).id());
                ended.addAll(table.ids(StateKind.SUBSCRIPTION, deleted.group()));
                ended.addAll(table.ids(StateKind.UNSUBSCRIBED, deleted.group()));
                yield ended;
            }
            default -> List.of();
        };
    }

    private static List<StateId> endedBy(OffsetsCommitted committed, StateTable table) {
        Set<String> withMetadata = table.firstNames(StateKind.OFFSET_METADATA);
        Set<String> subscribing = table.firstNames(StateKind.SUBSCRIPTION);
        Set<String> unused = table.firstNames(StateKind.GROUP_UNUSED);
        boolean hasKafkaGroups = table.count(KAFKA_ONLY) > 0;
        List<StateId> ended = new ArrayList<>();
        for (CommittedOffset row : committed.offsets()) {
            if (withMetadata.contains(row.group())) {
                ended.add(new StateId(
                        StateKind.OFFSET_METADATA, List.of(row.group(), row.topic(), Integer.toString(row.queueId()))));
            }
            if (subscribing.contains(row.group()) && table.contains(SUBSCRIPTION.key(row.group(), row.topic()))) {
                ended.add(SUBSCRIPTION.key(row.group(), row.topic()).id());
            }
            if (unused.contains(row.group())) {
                ended.add(UNUSED.key(row.group()).id());
            }
            if (hasKafkaGroups && table.contains(KAFKA_ONLY.key(row.group()))) {
                ended.add(KAFKA_ONLY.key(row.group()).id());
            }
        }
        return ended;
    }

    /** Visits each group with each topic that it has offsets in, or subscribes to. */
    public static void forEachConsumed(PendingProgress progress, StateTable table, BiConsumer<String, String> action) {
        progress.forEach(action);
        table.ids(StateKind.SUBSCRIPTION)
                .forEach(id -> action.accept(id.names().get(0), id.names().get(1)));
        progress.subscriptions().all().keySet().forEach(each -> action.accept(each.group(), each.topic()));
    }

    public static boolean hasPendingOffsets(StateTable table, String group) {
        return !pendingOffsets(table, PENDING_GROUP, group).isEmpty();
    }

    private static List<StateId> pendingOffsets(StateTable table, int index, String name) {
        return table.ids(StateKind.PENDING_OFFSET).stream()
                .filter(id -> id.names().get(index).equals(name))
                .toList();
    }

    /** @param topic empty for any */
    private static List<StateId> inTopic(Set<StateId> offsets, String topic) {
        return offsets.stream()
                .filter(id -> topic.isEmpty() || id.names().get(1).equals(topic))
                .toList();
    }
}
