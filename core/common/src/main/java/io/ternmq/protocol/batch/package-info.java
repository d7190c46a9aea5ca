/** Record batches in Kafka's layout: their validation, their stored form, and their expansion to message records. */
@NullMarked
package io.ternmq.protocol.batch;

import org.jspecify.annotations.NullMarked;
