package io.ternmq.jdbc.consume;

/**
 * The receipt handle of a leased message.
 *
 * @param from the state that delivered it
 * @param progress its partition's progress at delivery
 * @param pos its offset
 * @param lease the id of this delivery
 * @param dueMs the lease expiry, by the database clock
 * @param attempt the delivery count
 */
record JdbcLeaseHandle(GroupTopic from, PartitionCursor progress, long pos, long lease, long dueMs, int attempt) {}
