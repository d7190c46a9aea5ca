/** The actuator endpoints: {@code ternmq} for the application's listeners, and {@code ternoutbox} for its outboxes. */
@NullMarked
package io.ternmq.spring.boot.actuate;

import org.jspecify.annotations.NullMarked;
