/**
 * Log compaction, in two independent steps, because all topics share the log's segments.
 * <pre>
 *   LogCleaner   removes overwritten messages from their queues; their offsets become holes, which readers skip
 *     CleanerRound, CleanerPass (background)   find the queues that are due, and their obsolete messages
 *   Compaction   frees segments: it moves their remaining messages to the log's end, with the same offsets
 *     CompactionScan (background)              finds those messages
 * </pre>
 * The cleaner leaves out the server's internal topics, and all topics below its feature level. For those, the scan
 * drops each expired message that has a newer version in the key index. Removals and moves are log records, so replay
 * rebuilds the same queues. Start at {@link io.ternmq.shard.compaction.LogCleaner}.
 */
@NullMarked
package io.ternmq.shard.compaction;

import org.jspecify.annotations.NullMarked;
