package io.ternmq.broker.member;

import io.ternmq.broker.legacy.GroupStateText;
import io.ternmq.broker.legacy.StoredMemberText;
import io.ternmq.protocol.member.GroupState;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.catalog.Catalog;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members that the group coordinator has stored. Every shard sees them in its node's view of the metadata shard.
 * Thread-safe.
 */
public record CoordinatedMembers(Catalog metadata) {
    /** By group and member id, in the metadata shard. */
    public static final StateType<StoredMember> MEMBERS =
            StateType.of(StateKind.GROUP_MEMBER, StoredMember.class, new StoredMemberText());

    /** By group, in the metadata shard. */
    public static final StateType<GroupState> GROUP_STATE =
            StateType.of(StateKind.GROUP_STATE, GroupState.class, new GroupStateText());

    /** Returns the groups that have members. */
    public Set<String> groups() {
        return metadata.table().firstNames(StateKind.GROUP_MEMBER);
    }

    /** Returns null if no member has ever joined the group. */
    public @Nullable GroupState state(String group) {
        return metadata.table().get(GROUP_STATE.key(group));
    }

    public int count(String group) {
        return metadata.table().ids(StateKind.GROUP_MEMBER, group).size();
    }

    /** Returns the group's members, sorted by id. */
    public List<CoordinatedMember> of(String group) {
        return metadata.table().keys(MEMBERS, group).stream()
                .flatMap(key -> Stream.ofNullable(metadata.table().get(key)))
                .map(StoredMember::shown)
                .sorted(Comparator.comparing(CoordinatedMember::id))
                .toList();
    }
}
