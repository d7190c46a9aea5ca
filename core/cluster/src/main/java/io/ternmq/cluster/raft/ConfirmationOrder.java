package io.ternmq.cluster.raft;

/** Counts the followers that have confirmed the leader's newest confirmed entry. Thread-safe. */
final class ConfirmationOrder {
    private long index = -1;
    private int confirmations;

    /**
     * Records a follower's new match index, and returns whether its confirmation is one that the commit needs.
     *
     * @param voters the members that vote, including the leader
     */
    synchronized boolean isInQuorum(long matchIndex, int voters) {
        if (matchIndex > index) {
            index = matchIndex;
            confirmations = 0;
        }
        return matchIndex == index && ++confirmations <= voters / 2;
    }
}
