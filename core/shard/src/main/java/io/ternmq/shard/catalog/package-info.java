/**
 * A shard's metadata: topics, consumer groups and settings. Start at {@link io.ternmq.shard.catalog.Catalog}; most
 * other types are immutable values.
 */
@NullMarked
package io.ternmq.shard.catalog;

import org.jspecify.annotations.NullMarked;
