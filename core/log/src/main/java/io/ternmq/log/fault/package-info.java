/** How the log reports failures, corruption and other events to its owner: the exceptions and {@link LogListener}. */
@NullMarked
package io.ternmq.log.fault;

import org.jspecify.annotations.NullMarked;
