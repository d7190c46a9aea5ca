/** Serves Kafka's clients with the formats of version 0.1, until the upgrade is finalized. */
@NullMarked
package io.ternmq.kafka.legacy;

import org.jspecify.annotations.NullMarked;
