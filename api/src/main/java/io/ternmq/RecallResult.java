package io.ternmq;

/** The result of recalling (cancelling) a delayed message. */
public enum RecallResult {
    /** The message was cancelled and will never be delivered. */
    CANCELLED,
    /** The message has already been delivered to its topic. */
    DELIVERED,
    /**
     * The message was not found: it never existed, or was cancelled or delivered long ago. Also the result of a recall
     * that runs only after the caller's transaction has committed.
     */
    UNKNOWN
}
