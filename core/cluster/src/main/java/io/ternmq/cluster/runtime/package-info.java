/** Runs one shard on a cluster node: its startup, its replica thread, and its responses to other nodes. */
@NullMarked
package io.ternmq.cluster.runtime;

import org.jspecify.annotations.NullMarked;
