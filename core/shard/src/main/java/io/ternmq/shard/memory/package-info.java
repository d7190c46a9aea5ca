/**
 * The memory budget. All heap use that clients can increase is charged to it, and requests that exceed it are
 * rejected. Start at {@link io.ternmq.shard.memory.MemoryBudget}.
 */
@NullMarked
package io.ternmq.shard.memory;

import org.jspecify.annotations.NullMarked;
