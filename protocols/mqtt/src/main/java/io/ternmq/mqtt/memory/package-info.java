/**
 * Keeps outbound messages within the memory budget. A delivery is only a reference into the log. Each payload is held
 * once in the {@link io.ternmq.mqtt.memory.ApplicationMessageCache}, however many subscribers await it.
 */
@NullMarked
package io.ternmq.mqtt.memory;

import org.jspecify.annotations.NullMarked;
