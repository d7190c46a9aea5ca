package io.ternmq.cluster.role;

/**
 * A node's role in one shard's Raft group. Whether a {@link #VOTER} leads or follows is decided by Ratis.
 *
 * <pre>
 * UNATTACHED        → OBSERVER, JOINING, VOTER
 * OBSERVER          → JOINING
 * JOINING           → VOTER, JOINING_SUSPENDED
 * JOINING_SUSPENDED → JOINING, SUSPENDED
 * VOTER             → SUSPENDED
 * SUSPENDED         → VOTER
 * every other role  → STOPPING
 * </pre>
 *
 * A voter whose replica has moved away is stopped, and starts again as an observer.
 */
public enum NodeRole {
    /** The node belongs to no Raft group yet. It is opening its directory or waiting for the other nodes. */
    UNATTACHED,
    /** Has no replica; mirrors the catalog and reads from the leader. */
    OBSERVER,
    /**
     * The node has a replica and a Raft id, but does not know yet whether its addition to the Raft group is committed.
     */
    JOINING,
    /** The node was {@link #JOINING}, but Ratis is currently stopped after a failure. */
    JOINING_SUSPENDED,
    /** A member of the Raft group: leader, follower or candidate. */
    VOTER,
    /** The node is a {@link #VOTER}, but Ratis is currently stopped after a failure. */
    SUSPENDED,
    /** Shutting down, or stopped. */
    STOPPING;

    public boolean canTransitionTo(NodeRole next) {
        return switch (this) {
            case UNATTACHED -> next == OBSERVER || next == JOINING || next == VOTER || next == STOPPING;
            case OBSERVER -> next == JOINING || next == STOPPING;
            case JOINING -> next == VOTER || next == JOINING_SUSPENDED || next == STOPPING;
            case JOINING_SUSPENDED -> next == JOINING || next == SUSPENDED || next == STOPPING;
            case VOTER -> next == SUSPENDED || next == STOPPING;
            case SUSPENDED -> next == VOTER || next == STOPPING;
            case STOPPING -> false;
        };
    }

    public boolean isJoining() {
        return this == JOINING || this == JOINING_SUSPENDED;
    }

    public boolean isSuspended() {
        return this == SUSPENDED || this == JOINING_SUSPENDED;
    }
}
