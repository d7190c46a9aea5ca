/**
 * Protocol adapter for RocketMQ's v5 gRPC protocol: translates calls to shard commands and results to responses.
 * Contains no messaging logic.
 * <pre>
 *   socket → TLS or plaintext → HTTP/2 → call ──► send, receive, client, route, transaction ──► shard, readers
 *   socket ← HTTP/2 ← response ◄── replies (one task per loop and batch)
 * </pre>
 * All work for a connection runs on its event loop, and no thread ever blocks. Start at
 * {@link io.ternmq.grpc.GrpcServer}.
 */
@NullMarked
package io.ternmq.grpc;

import org.jspecify.annotations.NullMarked;
