/** A node's role in one shard's Raft group, and the allowed transitions between roles. */
@NullMarked
package io.ternmq.cluster.role;

import org.jspecify.annotations.NullMarked;
