/**
 * Queue ownership per consumer group. A queue is consumed either by offset (one pull consumer) or by lease, never
 * both.
 * <pre>
 *             a member pulls                       a consumer leases
 *   BY OFFSET ◄──────────────────────  FREE  ──────────────────────► LEASED
 *       │        member left or timed out ▲ ▲  no more lease consumers  │
 *       └─────────────────────────────────┘ └───────────────────────────┘
 * </pre>
 * Claims are not persisted: after a restart, the first consumer gets the queue. Pulls check a claim on their own
 * thread; only the shard thread creates claims and switches their mode. Start at
 * {@link io.ternmq.shard.claim.QueueClaim}.
 */
@NullMarked
package io.ternmq.shard.claim;

import org.jspecify.annotations.NullMarked;
