/** Follows a shard that has no replica on this node. */
@NullMarked
package io.ternmq.cluster.observer;

import org.jspecify.annotations.NullMarked;
