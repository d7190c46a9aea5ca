/** Consumers: receiving messages, running handlers, renewing leases and committing offsets. */
@NullMarked
package io.ternmq.runtime.consume;

import org.jspecify.annotations.NullMarked;
