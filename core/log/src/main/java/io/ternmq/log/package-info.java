/**
 * The storage engine of a shard: one append-only commit log plus the indexes that locate messages in it. It identifies
 * queues by number and records by kind, and knows nothing about topics or groups.
 *
 * <p>Guarantees: data that was fsynced and published survives any crash, exactly once and in order; corruption is
 * reported and does not affect intact data.
 * <pre>
 *   log/                                  an entry holds the records of one batch
 *   00000000000000000000.log  ├─entry─┼──entry──┼─entry─┤
 *   00000000000268431360.log  ├──entry──┼─entry─┼─ … zeros, preallocated
 *                                       ▲       ▲
 *                    fsynced: durable ──┘       └── written: end
 *   index/        queue index (offset to position) and key index
 *   checkpoint-P  state and index tables at P; two are kept; recovery replays the log after the newest
 * </pre>
 * Start at {@link io.ternmq.log.CommitLog}. The files are listed in {@code docs/internals/storage-format.md}.
 */
@NullMarked
package io.ternmq.log;

import org.jspecify.annotations.NullMarked;
