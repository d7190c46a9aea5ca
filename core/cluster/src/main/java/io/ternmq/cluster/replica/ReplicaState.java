package io.ternmq.cluster.replica;

/** What a {@link Replica} does with its log. */
enum ReplicaState {
    /** It applies committed batches. A task may close the log meanwhile, in order to replace it. */
    FOLLOWING,

    /** The host runs the shard and owns the log. The leadership may be lost already, which an event then reports. */
    HOSTING,

    /** The disk is too full to open the log. Committed batches stay queued. */
    WAITING_FOR_SPACE,

    /** It has left the Raft group for good. */
    FAILED;

    /** A shard starts only on an open log. */
    boolean canTransitionTo(ReplicaState next) {
        return next != HOSTING || this == FOLLOWING;
    }
}
