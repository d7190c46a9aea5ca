package io.ternmq.shard.catalog;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import java.util.ArrayList;
import java.util.List;

/**
 * The deletion of a topic or group by the metadata shard, which every other shard applies once. Until all have, the
 * metadata shard stores it as a <i>tombstone</i>, and refuses to create that name again.
 *
 * @param version the deletion's place in the order of all metadata changes
 */
public record Deletion(Kind kind, String name, long version) {
    /** In every shard but the metadata shard: the version of the newest metadata that the shard has begun to apply. */
    public static final StateKey<Long> APPLIED_VERSION =
            StateType.of(StateKind.APPLIED_VERSION, Long.class).key();

    /** In every shard: the log position of the latest deletion of a topic, by its name. */
    public static final StateType<Long> TOPIC_POSITIONS = StateType.of(StateKind.TOPIC_DELETED_AT, Long.class);

    public enum Kind {
        TOPIC,
        GROUP,
        GROUP_WITH_OFFSETS;

        private static final StateType<Long> TOPICS = StateType.of(StateKind.DELETING_TOPIC, Long.class);
        private static final StateType<Long> GROUPS = StateType.of(StateKind.DELETING_GROUP, Long.class);
        private static final StateType<Long> GROUPS_WITH_OFFSETS =
                StateType.of(StateKind.DELETING_GROUP_WITH_OFFSETS, Long.class);

        private StateType<Long> tombstones() {
            return this == TOPIC ? TOPICS : this == GROUP ? GROUPS : GROUPS_WITH_OFFSETS;
        }

        /** Returns the key of the tombstone, whose value is the version. */
        public StateKey<Long> tombstone(String name) {
            return tombstones().key(name);
        }
    }

    /** Returns the deletions that have a tombstone. */
    public static List<Deletion> unfinished(StateTable table) {
        List<Deletion> all = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            table.all(kind.tombstones()).forEach((key, version) -> all.add(new Deletion(kind, key.name(0), version)));
        }
        return all;
    }
}
