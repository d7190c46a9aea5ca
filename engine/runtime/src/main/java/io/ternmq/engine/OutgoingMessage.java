package io.ternmq.engine;

import io.ternmq.Message;

/**
 * A message to send, with its serialised body.
 *
 * @param id the permanent message id, the same for every send attempt
 * @param message everything except the body
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record OutgoingMessage(String id, Message message, byte[] body) {}
