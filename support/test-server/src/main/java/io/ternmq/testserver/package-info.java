/** An in-process server for tests of Kafka, RocketMQ, MQTT and TernMQ clients. */
@NullMarked
package io.ternmq.testserver;

import org.jspecify.annotations.NullMarked;
