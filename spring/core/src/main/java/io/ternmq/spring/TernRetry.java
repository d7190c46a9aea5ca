package io.ternmq.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The retry policy for messages whose listener throws. After the last attempt a message is dead-lettered; see
 * {@link TernDeadLetterHandler}.
 *
 * <p>A message whose body is malformed or fails validation is dead-lettered immediately.
 * <pre>{@code
 * @TernListener(topics = "orders",
 *         retry = @TernRetry(attempts = "5", delay = "1s", multiplier = "3", maxDelay = "1m"))
 * }</pre>
 */
@Target({})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface TernRetry {

    /**
     * The total number of attempts.
     *
     * @return 1 or more; by default the group's limit, which is 17 unless configured
     */
    String attempts() default "";

    /**
     * The delay before the second attempt.
     *
     * @return a duration such as {@code 10s}; by default the delays are 10 s, 30 s, 1 to 10 minutes, 20 and 30
     *     minutes, 1 and 2 hours
     */
    String delay() default "";

    /**
     * The factor by which each delay exceeds the previous one.
     *
     * @return 1 or more; 1 by default
     */
    String multiplier() default "";

    /**
     * The maximum delay.
     *
     * @return a duration such as {@code 10m}; 2 h by default
     */
    String maxDelay() default "";

    /**
     * The exceptions to retry; all others dead-letter the message immediately.
     *
     * @return exception types, including subclasses; empty to retry all
     */
    Class<? extends Throwable>[] only() default {};

    /**
     * The exceptions that dead-letter the message immediately.
     *
     * @return exception types, including subclasses
     */
    Class<? extends Throwable>[] never() default {};
}
