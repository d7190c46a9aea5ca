/**
 * Deduplicates sends that clients retry because the response was lost in a failover. Start at
 * {@link io.ternmq.shard.dedup.RetriedSends}.
 */
@NullMarked
package io.ternmq.shard.dedup;

import org.jspecify.annotations.NullMarked;
