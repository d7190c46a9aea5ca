/**
 * Runs the same load against TernMQ, Apache RocketMQ and the null responder in turn, and prints a comparison. Start at
 * {@link io.ternmq.bench.compare.ComparisonBench}; {@link io.ternmq.bench.compare.TableMetric} defines the table rows and
 * {@link io.ternmq.bench.compare.Workload} their workloads.
 */
@NullMarked
package io.ternmq.bench.compare;

import org.jspecify.annotations.NullMarked;
