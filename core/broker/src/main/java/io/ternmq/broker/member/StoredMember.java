package io.ternmq.broker.member;

import io.ternmq.broker.legacy.StoredMemberText;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import org.jspecify.annotations.Nullable;

/**
 * A member of a coordinated group, as the metadata shard stores it.
 *
 * @param instanceId null unless the member is static
 * @param protocolState its subscription and assignment, whose layout depends on the group's protocol
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StoredMember(
        CoordinatedMember shown, @Nullable String instanceId, byte[] protocolState) {
    /** By group and member id. */
    public static final StateType<StoredMember> TYPE =
            StateType.of(StateKind.GROUP_MEMBER, StoredMember.class, new StoredMemberText());
}
