/**
 * In-process benchmarks of the storage engine without a network: against plain disk writes, over ten million messages,
 * and over a hundred thousand queues.
 */
@NullMarked
package io.ternmq.bench.engine;

import org.jspecify.annotations.NullMarked;
