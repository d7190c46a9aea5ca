package io.ternmq.shard.compaction;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;

/**
 * How far a queue is compacted. It is stored after the removals that it describes.
 *
 * @param cleanOffset before this offset, each key has one message at most
 * @param cleanBytes the size of those messages
 * @param tombstoneOffset the tombstones before this offset had lost their values by {@code tombstoneMs}; 0 if the clean
 *     messages include no tombstone
 * @param hasUnread whether a corrupt message was skipped. It may be repaired, and may be a deleted key's value, so all
 *     tombstones stay
 */
public record CleanerCheckpoint(
        long cleanOffset, long cleanBytes, long tombstoneOffset, long tombstoneMs, boolean hasUnread) {
    static final CleanerCheckpoint NONE = new CleanerCheckpoint(0, 0, 0, 0, false);

    /** Named by the queue number, which is never reused. */
    static final StateType<CleanerCheckpoint> TYPE =
            StateType.of(StateKind.CLEANER_CHECKPOINT, CleanerCheckpoint.class);

    static StateKey<CleanerCheckpoint> key(int queueNo) {
        return TYPE.key(Integer.toString(queueNo));
    }
}
