package io.ternmq.runtime.send;

import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.SendInterceptor;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.protocol.send.SendIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of a producer.
 *
 * @param timeout the total time for all attempts of a send
 * @param interceptors in invocation order
 * @param lane the default for messages without a lane
 */
public record SendPlan(
        Duration timeout,
        int attempts,
        QueueSelector selector,
        List<SendInterceptor> interceptors,
        Optional<String> lane) {

    static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TIMEOUT_MAX = Duration.ofDays(365);
    static final int ATTEMPTS = 3;

    private static final Class<?> DEFAULT_SELECTOR =
            QueueSelectors.byKeyOrInTurn().getClass();

    /** Returns whether the selector needs each attempt's outcome and duration. The default selector does not. */
    boolean observesAttempts() {
        return !hasDefaultSelector();
    }

    boolean hasDefaultSelector() {
        return selector.getClass() == DEFAULT_SELECTOR;
    }

    /**
     * Routes a message that reaches its partition only after a delay or a commit. The engine may have to choose the
     * partition again by then, and knows only the default choice.
     */
    OutgoingMessage deferred(OutgoingMessage out, int routeSize) {
        return hasDefaultSelector() || out.job() != null ? out.routedAmong(routeSize) : out;
    }

    public static SendPlan of(List<SendInterceptor> interceptors) {
        return new SendPlan(
                TIMEOUT, ATTEMPTS, QueueSelectors.byKeyOrInTurn(), List.copyOf(interceptors), Optional.empty());
    }

    /** A keyed job follows its key, and is retried only while the engine is sure to remember the first outcome. */
    SendPlan forJob() {
        Duration longest = Duration.ofMillis(SendIdentity.KEPT_MS_MIN / 2);
        return new SendPlan(
                timeout.compareTo(longest) < 0 ? timeout : longest,
                attempts,
                QueueSelectors.byKeyOrInTurn(),
                interceptors,
                lane);
    }

    public SendPlan withTimeout(Duration newTimeout) {
        if (newTimeout.isNegative() || newTimeout.isZero() || newTimeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(
                    "timeout: " + newTimeout + " (expected: positive, at most " + TIMEOUT_MAX + ")");
        }
        return new SendPlan(newTimeout, attempts, selector, interceptors, lane);
    }

    public SendPlan withAttempts(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("attempts: " + count + " (expected: 1 or more)");
        }
        return new SendPlan(timeout, count, selector, interceptors, lane);
    }

    public SendPlan withSelector(QueueSelector newSelector) {
        return new SendPlan(timeout, attempts, newSelector, interceptors, lane);
    }

    public SendPlan withInterceptor(SendInterceptor interceptor) {
        List<SendInterceptor> more = new ArrayList<>(interceptors);
        more.add(interceptor);
        return new SendPlan(timeout, attempts, selector, List.copyOf(more), lane);
    }

    public SendPlan withLane(String newLane) {
        if (newLane.isEmpty()) {
            throw new IllegalArgumentException("lane: '' (expected: not empty)");
        }
        return new SendPlan(timeout, attempts, selector, interceptors, Optional.of(newLane));
    }
}
