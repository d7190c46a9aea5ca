/**
 * A server that stores nothing and only responds, as cheaply as possible. It shows the maximum throughput of RocketMQ's
 * official client on this machine. The server implements just enough of the remoting protocol (JSON headers only) for
 * one producer and one push consumer of the load generator. Start at {@link io.ternmq.bench.responder.NullResponder}.
 */
@NullMarked
package io.ternmq.bench.responder;

import org.jspecify.annotations.NullMarked;
