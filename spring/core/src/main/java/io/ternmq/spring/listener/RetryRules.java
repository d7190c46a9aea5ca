package io.ternmq.spring.listener;

import io.ternmq.BodyConversionException;
import io.ternmq.Retry;
import io.ternmq.spring.TernRetry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.springframework.messaging.converter.MessageConversionException;
import org.springframework.messaging.handler.annotation.support.MethodArgumentNotValidException;
import org.springframework.messaging.handler.annotation.support.MethodArgumentTypeMismatchException;
import org.springframework.messaging.handler.invocation.MethodArgumentResolutionException;

/** Builds a {@link Retry} from an annotation or from properties. */
public final class RetryRules {

    private static final Duration DELAY_MAX = Duration.ofHours(2);
    private static final int STEPS_MAX = 40;

    /** Failures that a retry cannot fix. */
    private static final List<Class<? extends Throwable>> NON_RETRIABLE = List.of(
            BodyConversionException.class,
            MessageConversionException.class,
            MethodArgumentNotValidException.class,
            MethodArgumentTypeMismatchException.class,
            MethodArgumentResolutionException.class);

    private RetryRules() {}

    /**
     * Builds a retry policy.
     *
     * @param delay the delay before the second attempt; empty for {@link Retry#classic}
     * @param multiplier the factor between consecutive delays, 1 or more
     * @param maxDelay the maximum delay; empty for 2 h, or for {@code delay} if that is longer
     * @param attempts the total number of attempts; empty for the group's limit
     * @return a policy that also dead-letters conversion and validation failures immediately
     */
    public static Retry of(
            Optional<Duration> delay, double multiplier, Optional<Duration> maxDelay, Optional<Integer> attempts) {
        Retry retry = delay.map(first -> new Retry(delays(first, multiplier, maxDelay), 0, List.of()))
                .orElseGet(Retry::classic);
        for (Class<? extends Throwable> type : NON_RETRIABLE) {
            retry = retry.deadLetterOn(type);
        }
        return attempts.isPresent() ? retry.attempts(attempts.get()) : retry;
    }

    private static List<Duration> delays(Duration first, double multiplier, Optional<Duration> maxDelay) {
        if (!(multiplier >= 1)) {
            throw new IllegalArgumentException("multiplier: " + multiplier + " (expected: 1 or more)");
        }
        Duration max = maxDelay.orElse(first.compareTo(DELAY_MAX) > 0 ? first : DELAY_MAX);
        if (max.compareTo(first) < 0) {
            throw new IllegalArgumentException(
                    "maxDelay: " + max + " (expected: " + first + " or more, as the first delay)");
        }
        List<Duration> delays = new ArrayList<>(List.of(first));
        double nextMs = first.toMillis() * multiplier;
        while (multiplier > 1 && nextMs < max.toMillis() && delays.size() < STEPS_MAX) {
            delays.add(Duration.ofMillis(Math.round(nextMs)));
            nextMs *= multiplier;
        }
        if (multiplier > 1) {
            delays.add(max);
        }
        return delays;
    }

    /** Returns the annotation's policy, using the defaults for unset attributes. */
    static Retry of(TernRetry annotation, Expressions expressions, Retry defaults) {
        Optional<Duration> delay = expressions.duration("delay", annotation.delay());
        Optional<Integer> attempts = expressions.number("attempts", annotation.attempts());
        Retry retry = defaults;
        if (delay.isPresent()) {
            Retry own = of(
                    delay,
                    expressions.factor("multiplier", annotation.multiplier()).orElse(1.0),
                    expressions.duration("maxDelay", annotation.maxDelay()),
                    Optional.empty());
            retry = new Retry(own.delays(), defaults.attempts(), defaults.hopeless());
        } else if (!annotation.multiplier().isEmpty() || !annotation.maxDelay().isEmpty()) {
            throw new IllegalArgumentException(
                    "@TernRetry: multiplier or maxDelay without delay (expected: a first delay)");
        }
        for (Class<? extends Throwable> never : annotation.never()) {
            retry = retry.deadLetterOn(never);
        }
        if (annotation.only().length > 0) {
            retry = retry.deadLetterOn(NotRetriedException.class);
        }
        return attempts.isPresent() ? retry.attempts(attempts.get()) : retry;
    }
}
