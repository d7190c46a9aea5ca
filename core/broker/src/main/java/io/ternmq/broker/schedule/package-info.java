/** Stores schedules in a shard's settings. Start at {@link io.ternmq.broker.schedule.ShardScheduleStore}. */
@NullMarked
package io.ternmq.broker.schedule;

import org.jspecify.annotations.NullMarked;
