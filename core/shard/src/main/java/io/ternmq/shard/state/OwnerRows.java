package io.ternmq.shard.state;

import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.GroupDeleted;
import io.ternmq.shard.record.StateChanged;
import io.ternmq.shard.record.TopicDeleted;
import org.jspecify.annotations.Nullable;

/** The owners of definitions, in the metadata shard. A row ends with its entry, so a successor of that name has none. */
public final class OwnerRows {

    /** By the name of the entry's {@link Kind}, and its own. */
    public static final StateType<String> OWNERS = StateType.of(StateKind.DEFINITION_OWNER, String.class);

    private OwnerRows() {}

    public static StateKey<String> key(Kind kind, String name) {
        return OWNERS.key(kind.name(), name);
    }

    /** Returns the row of the entry that the record deletes; null if there is none. */
    static @Nullable StateId endedBy(ControlRecord record, StateTable table) {
        StateKey<String> key = switch (record) {
            case TopicDeleted deleted -> key(Kind.TOPIC, deleted.topic());
            case GroupDeleted deleted -> key(Kind.GROUP, deleted.group());
            case StateChanged change when change.value() == null -> keyOf(change.id());
            default -> null;
        };
        return key != null && table.contains(key) ? key.id() : null;
    }

    private static @Nullable StateKey<String> keyOf(StateId entry) {
        Kind kind = switch (entry.kind()) {
            case SCHEDULE -> Kind.SCHEDULE;
            case ALERT_CHANNEL -> Kind.ALERT_CHANNEL;
            case ALERT_RULE -> Kind.ALERT_RULE;
            case ACCOUNT -> Kind.USER;
            case QUOTA -> Kind.QUOTA;
            default -> null;
        };
        return kind == null ? null : key(kind, entry.names().getFirst());
    }
}
