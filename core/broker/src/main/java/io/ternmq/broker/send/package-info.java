/**
 * The produce path shared by all protocol adapters. Validation, routing and encoding happen here, on the sender's
 * thread wherever the shard is not needed.
 * <pre>
 *   topic exists and is writable? → type allowed? → immediate, delayed, half or dead letter? → encode → within limits? → shard
 * </pre>
 *
 * <p>Start at {@link io.ternmq.broker.send.ProduceService}. An adapter describes its messages with a
 * {@link io.ternmq.protocol.send.ProduceRequest} and receives the outcome through a {@link io.ternmq.protocol.send.ProduceCallback}.
 */
@NullMarked
package io.ternmq.broker.send;

import org.jspecify.annotations.NullMarked;
