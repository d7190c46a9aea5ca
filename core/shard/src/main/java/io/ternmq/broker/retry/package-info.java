/** Retries and dead-lettering of messages that a consumer failed to process. */
@NullMarked
package io.ternmq.broker.retry;

import org.jspecify.annotations.NullMarked;
