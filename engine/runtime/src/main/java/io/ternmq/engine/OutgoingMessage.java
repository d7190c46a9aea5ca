package io.ternmq.engine;

import io.ternmq.Message;
import java.util.Map;

/**
 * A message to send, with its serialised body.
 *
 * @param id the permanent message id, the same for every send attempt
 * @param message everything except the body
 * @param reserved system properties, which applications cannot set; used by tools that copy messages
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record OutgoingMessage(String id, Message message, byte[] body, Map<String, String> reserved) {
    public OutgoingMessage(String id, Message message, byte[] body) {
        this(id, message, body, Map.of());
    }
}
