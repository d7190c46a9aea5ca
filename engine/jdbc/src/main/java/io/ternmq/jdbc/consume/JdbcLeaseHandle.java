package io.ternmq.jdbc.consume;

/**
 * The receipt handle of a leased message.
 *
 * @param from the group's state for the topic, which delivered the message
 * @param cursor the partition's cursor at the time of delivery
 * @param lease the id of this delivery
 * @param dueMs the lease expiry, by the database clock
 * @param attempt the delivery count
 */
record JdbcLeaseHandle(GroupTopic from, PartitionCursor cursor, long pos, long lease, long dueMs, int attempt) {}
