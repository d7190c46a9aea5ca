/**
 * Follows selected topics in a shard's log on behalf of the server of another shard, which may run on this node or on
 * another. Start at {@link io.ternmq.shard.tail.LogTail}.
 */
@NullMarked
package io.ternmq.shard.tail;

import org.jspecify.annotations.NullMarked;
