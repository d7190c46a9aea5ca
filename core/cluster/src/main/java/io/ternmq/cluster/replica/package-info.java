/** Applies committed batches as a follower and runs the shard as the leader, independently of Apache Ratis. */
@NullMarked
package io.ternmq.cluster.replica;

import org.jspecify.annotations.NullMarked;
