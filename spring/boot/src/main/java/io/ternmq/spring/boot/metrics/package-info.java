/** Micrometer metrics for an application's queues and listeners. */
@NullMarked
package io.ternmq.spring.boot.metrics;

import org.jspecify.annotations.NullMarked;
