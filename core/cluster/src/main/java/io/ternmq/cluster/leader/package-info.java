/** Finds a shard's leader, and decides when a leader transfers leadership. */
@NullMarked
package io.ternmq.cluster.leader;

import org.jspecify.annotations.NullMarked;
