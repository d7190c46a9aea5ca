/**
 * Adds up what each user does on all nodes, so that a quota holds for the whole cluster. Each node enforces the quotas
 * by itself ({@link io.ternmq.protocol.access.Quotas}). Twice a second, {@code QuotaExchange} reports the node's use to
 * the metadata shard's leader, whose {@code QuotaLedger} responds with the use of the other nodes.
 */
@NullMarked
package io.ternmq.node.quota;

import org.jspecify.annotations.NullMarked;
