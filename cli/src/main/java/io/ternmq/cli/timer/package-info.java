/** The commands for delayed and periodic messages: {@code timer} and {@code schedule}. */
@NullMarked
package io.ternmq.cli.timer;

import org.jspecify.annotations.NullMarked;
