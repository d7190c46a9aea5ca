package io.ternmq;

import org.jspecify.annotations.Nullable;

/**
 * Intercepts every send: single messages, each message of a batch, one-way sends, prepared messages and requests. Each
 * {@link #beforeSend} that returns is followed by exactly one {@link #afterSend}. Implementations must be thread-safe.
 */
public interface SendInterceptor {

    /**
     * Called before a message is sent. If this method throws, the send is aborted, and the interceptors that ran
     * earlier get the exception in {@link #afterSend}.
     *
     * @param message the message to send
     * @return the message to send instead, or the same message
     */
    default Message beforeSend(Message message) {
        return message;
    }

    /**
     * Called with the result of a send. Exceptions are logged and otherwise ignored.
     *
     * @param message the message that was sent
     * @param receipt the receipt; null for a failure, a one-way send or a request
     * @param failure the error; null if the message was stored, was sent one-way, or was a request that got a response
     */
    default void afterSend(Message message, @Nullable SendReceipt receipt, @Nullable Throwable failure) {}
}
