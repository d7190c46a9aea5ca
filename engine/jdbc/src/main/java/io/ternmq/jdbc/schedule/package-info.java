/** Stores schedules in the database. Start at {@link io.ternmq.jdbc.schedule.DatabaseSchedules}. */
@NullMarked
package io.ternmq.jdbc.schedule;

import org.jspecify.annotations.NullMarked;
