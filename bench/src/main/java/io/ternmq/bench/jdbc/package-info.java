/** Compares database-backed queues. Start at {@link io.ternmq.bench.jdbc.JdbcBench}. */
@NullMarked
package io.ternmq.bench.jdbc;

import org.jspecify.annotations.NullMarked;
