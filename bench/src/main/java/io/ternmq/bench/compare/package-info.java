/**
 * Runs the same load in turn against TernMQ, Apache RocketMQ and the null responder (a server that only responds and
 * stores nothing), and prints a comparison. Start at {@link io.ternmq.bench.compare.ComparisonBench}.
 * {@link io.ternmq.bench.compare.TableMetric} defines the rows of the comparison table, and
 * {@link io.ternmq.bench.compare.Workload} defines the workloads that the rows are measured with.
 */
@NullMarked
package io.ternmq.bench.compare;

import org.jspecify.annotations.NullMarked;
