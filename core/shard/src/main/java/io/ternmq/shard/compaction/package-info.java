/**
 * Log compaction: before retention deletes part of the log, the latest message per key of each compacted topic is
 * copied forward.
 * <pre>
 *   retention wants to trim the log to T
 *     CompactionScan (background)  checks each compacted message before T for a newer version of its key
 *     Compaction (shard thread)    moves those without one: same queue, same offset, new position at the log's end
 *   the log is trimmed to T; messages that were not moved become holes, which readers skip
 * </pre>
 * Compaction has no state of its own: moves are log records, so replay rebuilds the same queues. A scan lost in a
 * crash is repeated. Start at {@link io.ternmq.shard.compaction.Compaction}.
 */
@NullMarked
package io.ternmq.shard.compaction;

import org.jspecify.annotations.NullMarked;
