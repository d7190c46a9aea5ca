/**
 * Consuming by lease (RocketMQ's POP): messages are received for an invisible time, then acknowledged, renewed or
 * nacked individually.
 * <pre>
 *   receive ──► POP_MESSAGE to each broker of the topic ──► LeasedMessage with a ReceiptHandle
 *   ack     ──► ACK_MESSAGE, or BATCH_ACK_MESSAGE for those that join it before it is written
 *   extend, retry, release ──► CHANGE_MESSAGE_INVISIBLETIME
 * </pre>
 * Start at {@link io.ternmq.client.lease.PopClient}.
 */
@NullMarked
package io.ternmq.client.lease;

import org.jspecify.annotations.NullMarked;
