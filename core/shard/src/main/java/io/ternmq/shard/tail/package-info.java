/**
 * Tails selected topics of a shard's log for another shard's server, on this or another node. Start at
 * {@link io.ternmq.shard.tail.LogTail}.
 */
@NullMarked
package io.ternmq.shard.tail;

import org.jspecify.annotations.NullMarked;
