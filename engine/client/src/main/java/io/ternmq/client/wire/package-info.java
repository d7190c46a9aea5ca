/**
 * Multiplexed connections: one per server address, shared by all threads, with many requests in flight.
 * <pre>
 *   any thread                  event loop of the connection
 *   Request ──► submit ──────►  outbox ── batching ──► RequestWriter ──► bytes
 *                               InFlight (opaque → Request, deadlines)
 *   response or failure  ◄───── ConnectionHandler ◄── RemotingFrame ◄── bytes
 *   PushHandler          ◄───── (requests from the server)
 * </pre>
 * Start at {@link io.ternmq.client.wire.ServerConnection}.
 */
@NullMarked
package io.ternmq.client.wire;

import org.jspecify.annotations.NullMarked;
