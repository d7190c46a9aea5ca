/**
 * The commands that a shard executes. A command runs on the shard thread, reads state and appends records to a
 * {@link io.ternmq.shard.command.Decision}. It completes once the records are committed. Start at
 * {@link io.ternmq.shard.command.Command}.
 */
@NullMarked
package io.ternmq.shard.command;

import org.jspecify.annotations.NullMarked;
