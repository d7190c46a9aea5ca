/** Serves the console inside the application, if {@code ternmq.console.enabled} is true. */
@NullMarked
package io.ternmq.spring.boot.console;

import org.jspecify.annotations.NullMarked;
