/** The transport of requests that one node forwards to a shard's leader: gRPC streams on the Raft port. */
@NullMarked
package io.ternmq.cluster.rpc;

import org.jspecify.annotations.NullMarked;
