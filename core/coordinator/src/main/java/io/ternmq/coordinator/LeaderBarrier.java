package io.ternmq.coordinator;

import io.ternmq.node.LocalShard;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.StateChanged;
import java.util.List;

/**
 * Makes a command that changes nothing fail on a deposed leader, which may serve stale reads for a while. It appends a
 * record without effect, which only the current leader can commit.
 */
public final class LeaderBarrier {
    /** No transactional id is empty. */
    private static final StateChanged NO_CHANGE =
            new StateChanged(new StateId(StateKind.TRANSACTIONAL_ID, List.of("")), null);

    private LeaderBarrier() {}

    public static void append(LocalShard shard, Decision decision) {
        if (shard.broker().shard().isReplicated()) {
            decision.requireSpace(Decision.RECORDS_BYTES);
            decision.append(NO_CHANGE);
        }
    }
}
