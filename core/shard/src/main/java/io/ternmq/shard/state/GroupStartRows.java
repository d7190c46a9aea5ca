package io.ternmq.shard.state;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import java.util.List;

/** The rows of the metadata shard that record where the group of a shared subscription starts. */
public final class GroupStartRows {
    /** By shard and group. */
    public static final StateType<Long> TYPE = StateType.of(StateKind.MQTT_GROUP_START, Long.class);

    private GroupStartRows() {}

    /** Returns the key of the start position in another shard's log. */
    public static StateKey<Long> position(int shard, String group) {
        return TYPE.key(Integer.toString(shard), group);
    }

    /**
     * Returns the key of the row that has the hash code of the topic in which the group has started. Offsets cannot tell,
     * because a group has none while its topic does not exist.
     */
    public static StateKey<Long> started(String group) {
        return position(0, group);
    }

    /** Returns the groups that have the row {@link #started}. */
    public static List<String> startedGroups(StateTable table) {
        return table.keys(TYPE, "0").stream().map(key -> key.name(1)).toList();
    }
}
