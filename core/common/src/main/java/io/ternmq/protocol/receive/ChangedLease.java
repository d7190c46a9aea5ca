package io.ternmq.protocol.receive;

/**
 * The result of changing a lease.
 *
 * @param status {@link LeaseStatus#DONE} if the deadline was changed
 * @param popTimeMs the new pop time, or 0 if unchanged
 */
public record ChangedLease(LeaseStatus status, long popTimeMs) {}
