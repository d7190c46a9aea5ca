/** The same load of small messages for TernMQ and Apache Kafka, each through its own client. */
@NullMarked
package io.ternmq.bench.throughput;

import org.jspecify.annotations.NullMarked;
