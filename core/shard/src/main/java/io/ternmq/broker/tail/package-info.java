/**
 * Tails selected topics of a shard's log for another shard's server, on this or another node. Start at
 * {@link io.ternmq.broker.tail.LogTail}.
 */
@NullMarked
package io.ternmq.broker.tail;

import org.jspecify.annotations.NullMarked;
