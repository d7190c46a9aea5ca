/** Bootstraps and joins a shard's Raft group, and changes and stores its members. */
@NullMarked
package io.ternmq.cluster.membership;

import org.jspecify.annotations.NullMarked;
