/**
 * Lease-based consumption (POP in RocketMQ). Requests become commands to {@link io.ternmq.shard.lease.Leases}; the
 * leased messages are then read and sent in their log record format.
 * <pre>
 *   POP (long-polls in the shard) ──► read, here or on a reader thread ──► response
 *                                      │ filtered out or deleted ──► acknowledged
 *                                      │ does not fit, or client disconnected ──► released
 *                                      │ retry of another topic ──► passed to that topic's consumers
 * </pre>
 * A client identifies a message by its {@link io.ternmq.protocol.remoting.ReceiptHandle}. Start at
 * {@link io.ternmq.remoting.lease.PopHandler}.
 */
@NullMarked
package io.ternmq.remoting.lease;

import org.jspecify.annotations.NullMarked;
