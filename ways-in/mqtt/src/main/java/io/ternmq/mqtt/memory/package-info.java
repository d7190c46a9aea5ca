/**
 * Keeps outbound messages within the memory budget. A delivery is only a reference into the log; bodies are in one
 * {@link io.ternmq.mqtt.memory.PublicationCache}, however many subscribers wait for them.
 */
@NullMarked
package io.ternmq.mqtt.memory;

import org.jspecify.annotations.NullMarked;
