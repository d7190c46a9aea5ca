package io.ternmq.cluster.control;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.peer.NodeStatus;
import org.jspecify.annotations.Nullable;

/**
 * A node as shown to operators.
 *
 * @param address its client address
 * @param role {@code leader}, {@code follower}, {@code copies} (a learner that is copying the shard) or {@code silent}
 *     (unreachable)
 * @param term the term of its last Raft entry; 0 if unreachable
 * @param batch the index of that entry; -1 if unreachable
 * @param behind its lag in batches behind the most advanced node
 * @param logBytes the size of its log
 * @param problem why it is unreachable, or null
 * @param zone null if it has none, or is not a reachable replica
 * @param freeBytes its free disk space; 0 if that is unknown
 */
public record NodeView(
        NodeAddress address,
        String role,
        long term,
        long batch,
        long behind,
        long logBytes,
        @Nullable String problem,
        @Nullable String zone,
        NodeStatus.Machine machine,
        long freeBytes) {}
