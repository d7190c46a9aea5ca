/**
 * The benchmarks behind {@code docs/reference/PERFORMANCE.md}. {@code bench/compare} runs the whole comparison;
 * {@link io.ternmq.bench.BenchMain} lists the individual tools.
 */
@NullMarked
package io.ternmq.bench;

import org.jspecify.annotations.NullMarked;
