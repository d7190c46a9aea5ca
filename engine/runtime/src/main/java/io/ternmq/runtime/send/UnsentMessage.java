package io.ternmq.runtime.send;

import io.ternmq.Message;
import org.jspecify.annotations.Nullable;

/**
 * A message that no interceptor has seen yet.
 *
 * @param reservedId used unless the message has an explicit id; null to generate one
 */
record UnsentMessage(Message message, @Nullable String reservedId) {}
