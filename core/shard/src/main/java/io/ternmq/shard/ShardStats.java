package io.ternmq.shard;

import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a shard's statistics.
 *
 * @param appendedMessages messages appended since the shard was opened
 * @param committedPosition end of the readable log, in bytes
 * @param startPosition first retained byte of the log
 * @param logBytes the size of the log, without the ranges that were freed
 * @param corruptionCount corrupt or unreadable log regions that were found since the shard was opened, and not repaired
 * @param waitingConsumers consumers in a long poll
 * @param iterationInProgress the number of the iteration that the shard's thread is running; 0 between iterations
 * @param stoppedReason why the shard stopped, or null while it runs
 */
public record ShardStats(
        long appendedMessages,
        long committedPosition,
        long startPosition,
        long logBytes,
        long corruptionCount,
        int waitingConsumers,
        int mailboxCount,
        long iterationInProgress,
        @Nullable String stoppedReason) {}
