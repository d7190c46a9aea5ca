/** Prometheus metrics, under the names that the RocketMQ 5 broker uses. No state is kept between scrapes. */
@NullMarked
package io.ternmq.http.metrics;

import org.jspecify.annotations.NullMarked;
