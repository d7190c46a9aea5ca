/**
 * Retention per topic, on a log that all topics share. It is active only while a topic declares its own retention or
 * purged messages are still on the disk; otherwise whole segments are deleted by the server's limits.
 * <pre>
 *   Expiry   decides WHAT is deleted: it advances the first offsets of queues, by a record
 *     Survey (background)   counts each queue's retained bytes, and finds its expired messages
 *   LogPace  decides WHEN space returns: it picks the oldest segments once enough of their messages are deleted
 *     Compaction            moves every message that is still readable; then the log is trimmed
 * </pre>
 * For safety, trimming does not rely on the counts: it deletes nothing that a reader can see, except superseded
 * messages of compacted topics. Start at {@link io.ternmq.shard.retention.Expiry}.
 */
@NullMarked
package io.ternmq.shard.retention;

import org.jspecify.annotations.NullMarked;
