package io.ternmq.shard.record;

/** A change of the index of keyed jobs. */
public sealed interface JobRecord extends ControlRecord permits JobPlaced, JobEnded, JobDecided, JobIdForgotten {
    String topic();

    /** Returns the hash under which the index has the entry. */
    MessageId id();
}
