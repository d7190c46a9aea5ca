/**
 * The protocol-independent request model: the calling client and the path of the response.
 * <pre>
 *   adapter's event loop                shard thread                           event loop
 *   Client + Callback ──► command ────► decided, committed ──► LoopReplies ──► onSuccess / onRejected / onUnknown
 *                                                              (one task per loop and batch)
 * </pre>
 *
 * <p>A protocol adapter implements {@link io.ternmq.broker.request.Client} and
 * {@link io.ternmq.protocol.request.Callback}, and maps error codes to its protocol's codes in one table.
 */
@NullMarked
package io.ternmq.broker.request;

import org.jspecify.annotations.NullMarked;
