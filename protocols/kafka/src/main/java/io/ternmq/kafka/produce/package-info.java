/** Stores producers' batches. */
@NullMarked
package io.ternmq.kafka.produce;

import org.jspecify.annotations.NullMarked;
