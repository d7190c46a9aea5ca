/** Rate limits and the memory budget, which adapters and shards both charge. */
@NullMarked
package io.ternmq.protocol.limit;

import org.jspecify.annotations.NullMarked;
