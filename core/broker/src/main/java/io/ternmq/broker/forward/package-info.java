/** Carries the messages that a shard sends itself to the shards of their partitions. */
@NullMarked
package io.ternmq.broker.forward;

import org.jspecify.annotations.NullMarked;
