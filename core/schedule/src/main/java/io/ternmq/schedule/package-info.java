/**
 * Recurring messages, sent on a cron or interval schedule. Start at {@link io.ternmq.schedule.ScheduleService}. A tick
 * is one fire time of a schedule. Each message is stored atomically with the progress update that marks its tick as
 * done, so neither a crash nor a second process duplicates the message.
 */
@NullMarked
package io.ternmq.schedule;

import org.jspecify.annotations.NullMarked;
