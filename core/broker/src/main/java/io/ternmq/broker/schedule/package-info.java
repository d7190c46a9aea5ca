/**
 * Recurring messages, sent on a cron or interval schedule. Start at {@link io.ternmq.broker.schedule.ScheduleService}. A
 * schedule and its progress are settings of the shard. Each message is stored atomically with the progress of its
 * tick, so a crash never duplicates it.
 */
@NullMarked
package io.ternmq.broker.schedule;

import org.jspecify.annotations.NullMarked;
