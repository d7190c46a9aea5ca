/**
 * One messaging API, whether TernMQ runs embedded in this process, on a server or in a database.
 * <pre>{@code
 * try (TernMQ mq = TernMQ.open("file:./data")) {
 *     mq.consumer("billing").on("orders", order -> charge(order)).start();
 *     mq.send(Message.to("orders").key("42").tag("paid").body("…").delay(Duration.ofMinutes(5)));
 * }
 * }</pre>
 *
 * <p>Start at {@link io.ternmq.TernMQ}. Producers send a {@link io.ternmq.Message}, and consumers get a
 * {@link io.ternmq.ReceivedMessage}. Failures are subclasses of {@link io.ternmq.TernMQException}, whose type tells
 * the caller how to react. All types are thread-safe unless stated otherwise.
 */
@NullMarked
package io.ternmq;

import org.jspecify.annotations.NullMarked;
