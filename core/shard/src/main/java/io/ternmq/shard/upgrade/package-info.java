/** Raises a shard's feature level, and converts its metadata. */
@NullMarked
package io.ternmq.shard.upgrade;

import org.jspecify.annotations.NullMarked;
