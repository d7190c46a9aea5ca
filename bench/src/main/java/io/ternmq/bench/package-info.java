/**
 * The benchmarks behind {@code docs/reference/PERFORMANCE.md}. {@code bench/run performance} prints its tables;
 * {@link io.ternmq.bench.BenchMain} lists the individual tools.
 */
@NullMarked
package io.ternmq.bench;

import org.jspecify.annotations.NullMarked;
