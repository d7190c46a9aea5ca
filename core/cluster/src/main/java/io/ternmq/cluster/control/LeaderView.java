package io.ternmq.cluster.control;

import io.ternmq.cluster.config.FollowerView;
import io.ternmq.cluster.config.NodeAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A shard's Raft group as its leader sees it.
 *
 * @param committed the number of committed entries
 * @param end the index after the leader's last entry
 * @param move the move in progress, which only the leader of the metadata shard knows; otherwise null
 */
public record LeaderView(
        NodeAddress leader,
        long term,
        long committed,
        long end,
        List<FollowerView> followers,
        @Nullable ReplicaMove move) {}
