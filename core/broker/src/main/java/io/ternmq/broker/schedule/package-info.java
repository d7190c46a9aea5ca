/**
 * Recurring messages, sent on a cron or interval schedule. Start at {@link io.ternmq.broker.schedule.ScheduleService}.
 * A tick is one fire time of a schedule. A schedule and its progress are stored as settings of the shard. Each message
 * is stored atomically with the progress update that marks its tick as done, so a crash never duplicates the message.
 */
@NullMarked
package io.ternmq.broker.schedule;

import org.jspecify.annotations.NullMarked;
