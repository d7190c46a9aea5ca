/** Retries and dead-lettering of messages that a consumer failed to process. */
@NullMarked
package io.ternmq.shard.retry;

import org.jspecify.annotations.NullMarked;
