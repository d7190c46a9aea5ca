package io.ternmq;

/** What a send or a cancellation of a {@linkplain Message#replacing keyed job} has done. */
public enum JobResult {
    /** No job with the key was pending, and the message is now the pending one. */
    ADDED,
    /** The message has taken the place of the pending job, which will never be delivered. */
    REPLACED,
    /**
     * The message was not stored, because a job with the key is pending, or because the topic's deduplication window
     * has its id.
     */
    SKIPPED,
    /** The pending job was cancelled, and will never be delivered. */
    CANCELLED,
    /** There was nothing to cancel. A job that is due already is still delivered. */
    NOT_PENDING,
    /** The request takes effect after the caller's transaction has committed, so its result is not known. */
    DEFERRED
}
