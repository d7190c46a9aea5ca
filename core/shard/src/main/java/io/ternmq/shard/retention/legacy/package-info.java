/**
 * Freeing space at the feature levels whose log can have no gaps. Start at {@link
 * io.ternmq.shard.retention.legacy.OldestFirstReclaimer}.
 */
@NullMarked
package io.ternmq.shard.retention.legacy;

import org.jspecify.annotations.NullMarked;
