/**
 * Pull consumption by offset, and queries of group and queue offsets.
 * <pre>
 *   pull ──► claim the queue, if the group shares its queues ──► read ─┬─ messages ──► response
 *                                                                ▲     └─ none: long-poll in the shard
 *                                                                └──────────────┘
 * </pre>
 * Start at {@link io.ternmq.grpc.pull.PullHandler}.
 */
@NullMarked
package io.ternmq.grpc.pull;

import org.jspecify.annotations.NullMarked;
