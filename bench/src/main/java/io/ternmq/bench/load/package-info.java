/**
 * The load generator. It uses the official RocketMQ client, so that all servers with that protocol are measured
 * identically. Start at {@link io.ternmq.bench.load.LoadCommand}.
 */
@NullMarked
package io.ternmq.bench.load;

import org.jspecify.annotations.NullMarked;
