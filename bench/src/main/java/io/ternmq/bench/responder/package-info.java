/**
 * A server that only responds, as cheaply as possible. The official client's throughput against it is that client's
 * ceiling on this machine. It implements just enough of the remoting protocol (JSON headers only) for one producer and
 * one push consumer of the load generator. Start at {@link io.ternmq.bench.responder.NullResponder}.
 */
@NullMarked
package io.ternmq.bench.responder;

import org.jspecify.annotations.NullMarked;
