/**
 * Consumption. For each group, a partition is owned by one process at a time. The owner tracks in memory which
 * messages are in flight, acknowledged or awaiting retry. Every second it checkpoints this state to one database row.
 * Start at {@link io.ternmq.jdbc.consume.PartitionCursor}; {@link io.ternmq.jdbc.consume.PartitionAssignor} assigns
 * the partitions.
 */
@NullMarked
package io.ternmq.jdbc.consume;

import org.jspecify.annotations.NullMarked;
