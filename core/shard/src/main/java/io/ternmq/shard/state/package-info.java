/**
 * The shard's state machine, built by applying control records. Each part creates and applies its own records. It uses
 * no clock, files or network, and is confined to the shard thread. Start at {@link io.ternmq.shard.state.ShardState}.
 */
@NullMarked
package io.ternmq.shard.state;

import org.jspecify.annotations.NullMarked;
