/**
 * Connection handling: decodes requests, encodes responses and enforces limits, independently of request types.
 * <pre>
 *   socket → frame decoder → RemotingConnectionHandler → Dispatcher → handler ──► shard, readers
 *   socket ← RemotingConnection (one buffer, one flush) ← Exchange ◄── replies (one task per loop and batch)
 * </pre>
 *
 * <p>A connection and all its state are confined to one event loop
 * ({@link io.ternmq.remoting.connection.LoopContext}). Other threads reach it through
 * {@link io.ternmq.broker.request.LoopReplies} or by submitting a task to that loop. Start at
 * {@link io.ternmq.remoting.connection.RemotingConnection}.
 */
@NullMarked
package io.ternmq.remoting.connection;

import org.jspecify.annotations.NullMarked;
