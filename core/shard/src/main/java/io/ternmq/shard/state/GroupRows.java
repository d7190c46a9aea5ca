package io.ternmq.shard.state;

import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.GroupDeleted;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.record.OffsetsDeleted;
import io.ternmq.shard.record.TopicDeleted;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Finds the rows of a consumer group that end with what they describe: the group's and its members' with the group, and
 * an offset's metadata whenever that offset is replaced or deleted.
 */
final class GroupRows {
    private GroupRows() {}

    static List<StateId> endedBy(ControlRecord record, StateTable table) {
        if (record instanceof OffsetsCommitted committed) {
            Set<String> groups = table.firstNames(StateKind.OFFSET_METADATA);
            return groups.isEmpty()
                    ? List.of()
                    : committed.offsets().stream()
                            .filter(row -> groups.contains(row.group()))
                            .map(row -> new StateId(
                                    StateKind.OFFSET_METADATA,
                                    List.of(row.group(), row.topic(), Integer.toString(row.queueId()))))
                            .toList();
        } else if (record instanceof OffsetsDeleted deleted) {
            return inTopic(table.ids(StateKind.OFFSET_METADATA, deleted.group()), deleted.topic());
        } else if (record instanceof TopicDeleted deleted) {
            return inTopic(table.ids(StateKind.OFFSET_METADATA), deleted.topic());
        } else if (record instanceof GroupDeleted deleted) {
            List<StateId> ended = new ArrayList<>(table.ids(StateKind.GROUP_MEMBER, deleted.group()));
            ended.add(new StateId(StateKind.GROUP_STATE, List.of(deleted.group())));
            return ended;
        }
        return List.of();
    }

    /** @param topic empty for any */
    private static List<StateId> inTopic(Set<StateId> offsets, String topic) {
        return offsets.stream()
                .filter(id -> topic.isEmpty() || id.names().get(1).equals(topic))
                .toList();
    }
}
