/**
 * gRPC calls and connections: the request lifecycle, limits and delivery of results from the shard, independently of
 * request types. Start at {@link io.ternmq.grpc.call.GrpcCall}.
 */
@NullMarked
package io.ternmq.grpc.call;

import org.jspecify.annotations.NullMarked;
