package io.ternmq.spring.listener;

/** Wraps an exception that is not listed in {@link io.ternmq.spring.TernRetry#only} and so is not retried. */
final class NotRetriedException extends RuntimeException {

    NotRetriedException(Throwable cause) {
        super(cause.toString(), cause);
    }
}
