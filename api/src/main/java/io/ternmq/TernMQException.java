package io.ternmq;

import org.jspecify.annotations.Nullable;

/** The base class of TernMQ's failures. The subclass tells the caller how to react. */
public abstract sealed class TernMQException extends RuntimeException
        permits InvalidRequestException,
                UnavailableException,
                OutcomeUnknownException,
                LeaseLostException,
                UnsupportedException,
                BodyConversionException,
                ClosedException {

    TernMQException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
