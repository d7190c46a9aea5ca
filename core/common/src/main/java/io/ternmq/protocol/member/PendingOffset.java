package io.ternmq.protocol.member;

import io.ternmq.admin.WireName;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;

/**
 * A consumer offset of an open transaction. It becomes the group's offset at the commit.
 *
 * @param number of the transaction
 */
@WireName("PendingOffsets.Pending")
public record PendingOffset(long number, long offset, int leaderEpoch, String metadata) {
    /** By producer id, group, topic and queue. */
    public static final StateType<PendingOffset> STORED = StateType.of(StateKind.PENDING_OFFSET, PendingOffset.class);
}
