package io.ternmq.protocol.receive;

/** The result of an operation on a lease handle. */
public enum LeaseStatus {
    /** The operation succeeded, or the message was already acknowledged. */
    DONE,
    /** The handle is stale: the message was redelivered or the lease was changed. */
    TOO_LATE,
    /** The message was never leased to the group. */
    UNKNOWN
}
