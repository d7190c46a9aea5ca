/**
 * Lease-based consumption: receive, acknowledge, change invisible time and dead-letter.
 * <pre>
 *   receive (long-polls in the shard) ──► read, here or on a reader thread ──► streamed response
 *                                          │ filtered out or deleted ──► acknowledged
 *                                          │ client disconnected or not reading ──► released
 * </pre>
 * Start at {@link io.ternmq.grpc.receive.ReceiveHandler}.
 */
@NullMarked
package io.ternmq.grpc.receive;

import org.jspecify.annotations.NullMarked;
