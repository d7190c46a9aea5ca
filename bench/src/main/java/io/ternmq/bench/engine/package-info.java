/**
 * In-process benchmarks of the storage engine, without a network. They compare the engine with plain disk writes, and
 * measure it with ten million messages and with a hundred thousand queues.
 */
@NullMarked
package io.ternmq.bench.engine;

import org.jspecify.annotations.NullMarked;
