package io.ternmq.runtime.consume;

import io.ternmq.protocol.message.MessageExpiry;

/** Tells a {@link ReadFailurePolicy} that a message is past its expiry time, and has not reached its handler. */
final class MessageExpiredException extends Exception {
    private static final long serialVersionUID = 1L;

    MessageExpiredException() {
        super(MessageExpiry.FAILURE, null, false, false);
    }
}
