/** Runs and supervises the Apache Ratis server of one shard. */
@NullMarked
package io.ternmq.cluster.raft;

import org.jspecify.annotations.NullMarked;
