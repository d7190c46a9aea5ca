/** A replica's files besides the shard's log: the applied index and the Raft storage of Apache Ratis. */
@NullMarked
package io.ternmq.cluster.storage;

import org.jspecify.annotations.NullMarked;
