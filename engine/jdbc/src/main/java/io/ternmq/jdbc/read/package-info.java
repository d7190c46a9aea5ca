/** Reads the log tables and polls for new messages. Start at {@link io.ternmq.jdbc.read.LogPoller}. */
@NullMarked
package io.ternmq.jdbc.read;

import org.jspecify.annotations.NullMarked;
