/**
 * Runs the same load against TernMQ, Apache RocketMQ and the null responder in turn, and prints a comparison. Start at
 * {@link io.ternmq.bench.compare.Comparison}; {@link io.ternmq.bench.compare.Figure} defines the table rows and
 * {@link io.ternmq.bench.compare.Workload} their workloads.
 */
@NullMarked
package io.ternmq.bench.compare;

import org.jspecify.annotations.NullMarked;
