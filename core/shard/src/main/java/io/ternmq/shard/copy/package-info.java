/** Copies stored messages to other queues, for due delayed messages, retries and dead letters. */
@NullMarked
package io.ternmq.shard.copy;

import org.jspecify.annotations.NullMarked;
