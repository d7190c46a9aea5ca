package io.ternmq;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The retry policy for messages whose handler throws.
 *
 * @param delays the back-off before the second attempt, the third and so on; the last delay repeats
 * @param attempts the total number of attempts before a message is dead-lettered; 0 uses the group's setting, by
 *     default one attempt plus 16 retries
 * @param hopeless the non-retryable exception classes; an exception of such a class or a subclass dead-letters the
 *     message immediately
 */
public record Retry(List<Duration> delays, int attempts, List<Class<? extends Throwable>> hopeless) {

    private static final int EXPONENTIAL_STEPS_MAX = 40;

    /** Validates the arguments and copies the lists. */
    public Retry {
        delays = List.copyOf(delays);
        hopeless = List.copyOf(hopeless);
        if (delays.isEmpty() || delays.stream().anyMatch(Duration::isNegative)) {
            throw new IllegalArgumentException("delays: " + delays + " (expected: at least one, none negative)");
        }
        if (attempts < 0) {
            throw new IllegalArgumentException("attempts: " + attempts + " (expected: 0 or more)");
        }
    }

    /**
     * The default policy, the same as RocketMQ's: 10 s, 30 s, 1 to 10 minutes, 20 and 30 minutes, 1 and 2 hours.
     *
     * @return the policy
     */
    public static Retry classic() {
        Stream<Duration> seconds = Stream.of(10, 30).map(Duration::ofSeconds);
        Stream<Duration> minutes =
                Stream.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 20, 30, 60, 120).map(Duration::ofMinutes);
        return new Retry(Stream.concat(seconds, minutes).toList(), 0, List.of());
    }

    /**
     * Retries with a fixed delay.
     *
     * @param delay zero or more
     * @return the policy
     */
    public static Retry every(Duration delay) {
        return new Retry(List.of(delay), 0, List.of());
    }

    /**
     * Retries with exponential back-off, doubling the delay each time.
     *
     * @param first the first delay; positive
     * @param max the maximum delay
     * @return the policy
     */
    public static Retry exponential(Duration first, Duration max) {
        if (first.isNegative() || first.isZero() || max.compareTo(first) < 0) {
            throw new IllegalArgumentException(
                    "first and max: " + first + " and " + max + " (expected: above 0, and max not below first)");
        }
        List<Duration> delays = new ArrayList<>();
        Duration next = first;
        while (next.compareTo(max) < 0 && delays.size() < EXPONENTIAL_STEPS_MAX) {
            delays.add(next);
            next = next.multipliedBy(2);
        }
        delays.add(max);
        return new Retry(delays, 0, List.of());
    }

    /**
     * Sets the total number of attempts.
     *
     * @param count 1 or more
     * @return a modified copy
     */
    public Retry attempts(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("attempts: " + count + " (expected: 1 or more)");
        }
        return new Retry(delays, count, hopeless);
    }

    /**
     * Adds a non-retryable exception, which dead-letters a message immediately.
     *
     * @param exception the exception class; subclasses match too
     * @return a modified copy
     */
    public Retry deadLetterOn(Class<? extends Throwable> exception) {
        List<Class<? extends Throwable>> more = new ArrayList<>(hopeless);
        more.add(exception);
        return new Retry(delays, attempts, more);
    }

    /**
     * Returns the back-off after a failed attempt.
     *
     * @param attempt the number of the failed attempt, starting at 1
     * @return the delay before the next attempt
     */
    public Duration delayAfter(int attempt) {
        return delays.get(Math.min(Math.max(attempt, 1), delays.size()) - 1);
    }

    /**
     * Returns whether this policy stops retrying after a failure.
     *
     * @param attempt the number of the failed attempt, starting at 1
     * @param failure the exception that the handler threw
     * @return true if the message should be dead-lettered
     */
    public boolean endsAfter(int attempt, Throwable failure) {
        return (attempts > 0 && attempt >= attempts) || hopeless.stream().anyMatch(kind -> kind.isInstance(failure));
    }
}
