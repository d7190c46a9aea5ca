/** The send path into the log. Start at {@link io.ternmq.jdbc.send.Appender}. */
@NullMarked
package io.ternmq.jdbc.send;

import org.jspecify.annotations.NullMarked;
