/**
 * The memory budget: everything that clients can make grow on the heap is charged to it, and requests beyond it are
 * rejected. Start at {@link io.ternmq.broker.memory.MemoryBudget}.
 */
@NullMarked
package io.ternmq.broker.memory;

import org.jspecify.annotations.NullMarked;
