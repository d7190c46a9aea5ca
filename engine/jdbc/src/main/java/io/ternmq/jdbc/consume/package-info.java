/**
 * Consumption. For each group, a partition is owned by one process at a time. Which messages are in flight,
 * acknowledged or awaiting retry is in-memory state of that process, checkpointed to one row every second. Start at
 * {@link io.ternmq.jdbc.consume.PartitionCursor}; {@link io.ternmq.jdbc.consume.PartitionAssignor} assigns the partitions.
 */
@NullMarked
package io.ternmq.jdbc.consume;

import org.jspecify.annotations.NullMarked;
