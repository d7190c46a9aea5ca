/**
 * A server that stores nothing and only responds, as cheaply as possible. The throughput that RocketMQ's official
 * client reaches against this server is the most that the client can reach on this machine. The server implements just
 * enough of the remoting protocol (JSON headers only) for one producer and one push consumer of the load generator.
 * Start at {@link io.ternmq.bench.responder.NullResponder}.
 */
@NullMarked
package io.ternmq.bench.responder;

import org.jspecify.annotations.NullMarked;
