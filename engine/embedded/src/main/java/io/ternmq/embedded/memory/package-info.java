/** An in-memory log directory, for queues that do not outlive their process. */
@NullMarked
package io.ternmq.embedded.memory;

import org.jspecify.annotations.NullMarked;
