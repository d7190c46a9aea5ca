package io.ternmq;

import java.time.Duration;

/** Thrown by a handler to have its message redelivered after a specific delay. */
public final class RetryLaterException extends RuntimeException {

    private final Duration delay;

    /**
     * Creates the exception.
     *
     * @param delay the time until redelivery; zero or more
     */
    public RetryLaterException(Duration delay) {
        super("retry in " + delay);
        if (delay.isNegative()) {
            throw new IllegalArgumentException("delay: " + delay + " (expected: 0 or more)");
        }
        this.delay = delay;
    }

    /**
     * Returns the time until redelivery.
     *
     * @return zero or more
     */
    public Duration delay() {
        return delay;
    }
}
