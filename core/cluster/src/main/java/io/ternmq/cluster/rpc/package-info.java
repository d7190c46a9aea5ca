/** The connections on the Raft port: gRPC streams for forwarded requests, and sockets for Raft's entries. */
@NullMarked
package io.ternmq.cluster.rpc;

import org.jspecify.annotations.NullMarked;
