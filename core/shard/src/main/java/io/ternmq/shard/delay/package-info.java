/**
 * Delayed messages. Each delay level is one queue of the schedule topic. A due message is copied to its destination in
 * the same command that advances the level's cursor, so a crash causes no duplicates.
 */
@NullMarked
package io.ternmq.shard.delay;

import org.jspecify.annotations.NullMarked;
