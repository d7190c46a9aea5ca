/** Borrows the permits of fair keys while there are several shards. {@link io.ternmq.protocol.permit} has the rules. */
@NullMarked
package io.ternmq.shard.permit;

import org.jspecify.annotations.NullMarked;
