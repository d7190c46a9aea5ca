/**
 * Carries the permits of fair keys between the shards and the ledgers, which the leader of the metadata shard keeps in
 * memory. {@link io.ternmq.protocol.permit} has the rules.
 */
@NullMarked
package io.ternmq.node.permit;

import org.jspecify.annotations.NullMarked;
