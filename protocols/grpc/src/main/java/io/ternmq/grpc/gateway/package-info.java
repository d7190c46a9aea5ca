/**
 * The gRPC port of the external address. It serves all shards, and forwards each call through a tunnel to its shard's
 * leader. Start at {@link io.ternmq.grpc.gateway.GrpcGateway}.
 */
@NullMarked
package io.ternmq.grpc.gateway;

import org.jspecify.annotations.NullMarked;
