/**
 * A shard's metadata: topics, consumer groups and settings. Start at {@link io.ternmq.broker.catalog.Catalog}; most
 * other types are immutable values.
 */
@NullMarked
package io.ternmq.broker.catalog;

import org.jspecify.annotations.NullMarked;
