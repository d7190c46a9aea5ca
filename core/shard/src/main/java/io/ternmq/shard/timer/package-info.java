/**
 * Timed messages, delivered at a millisecond chosen by the producer, up to ten years ahead.
 * <pre>
 *   send ──► a slot's queue ──► finer slot's queue ──► the second's queue ──► destination queue
 *            (finest that covers it)        spill              fire, in millisecond order
 * </pre>
 * Each slot of the timing wheel ({@link io.ternmq.shard.state.TimerSlots}) is a queue of the timer topic, so pending
 * timers use disk rather than heap. A copy and the record that retires the original are written atomically. Pending
 * timers are copied forward before retention deletes their part of the log. Start at
 * {@link io.ternmq.shard.timer.TimedDelivery}.
 */
@NullMarked
package io.ternmq.shard.timer;

import org.jspecify.annotations.NullMarked;
