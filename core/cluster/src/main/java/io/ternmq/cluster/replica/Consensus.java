package io.ternmq.cluster.replica;

/**
 * The consensus module: commits the leaders' batches in the same order on all nodes and reports the outcome to the
 * {@link Replica}.
 */
public interface Consensus {
    /**
     * Proposes a batch as the leader. {@link Replica#applied} reports the commit, {@link Replica#lost} an unknown
     * outcome.
     *
     * @param frame ownership passes to this method
     * @param isUrgent whether every follower should apply it soon, even one that the quorum does not need
     */
    void propose(byte[] frame, boolean isUrgent);

    /** Steps down, because this node cannot act as the leader. */
    void stepDown();

    /** Leaves the Raft group permanently, because this replica can no longer apply entries. Does not block. */
    void leave();

    /**
     * Returns whether this newly elected node must not serve, because another node should be the leader.
     *
     * @param logTimeMs the newest timestamp in the log
     */
    boolean declinesLeadership(long logTimeMs);
}
