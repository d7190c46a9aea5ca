package io.ternmq.spring.listener;

import io.ternmq.ConsumerBuilder;
import io.ternmq.Retry;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The defaults for all listeners.
 *
 * @param group the consumer group; empty if every listener must set one
 * @param autoStartup whether listeners start with the application
 * @param concurrency the number of concurrent calls per topic
 * @param lane the canary lane that listeners join
 * @param retry the retry policy
 * @param closeTimeout how long a stopping listener waits for running calls
 * @param executor runs the listeners; empty for platform threads
 */
public record ListenerDefaults(
        String group,
        boolean autoStartup,
        Optional<Integer> concurrency,
        Optional<String> lane,
        Retry retry,
        Duration closeTimeout,
        Optional<Executor> executor) {

    /**
     * Shorter than Spring's 30 s timeout per shutdown phase, so that listeners leave their groups before other beans
     * stop.
     */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(25);

    /** The built-in defaults, without a group. */
    public static final ListenerDefaults NONE = new ListenerDefaults(
            "",
            true,
            Optional.empty(),
            Optional.empty(),
            RetryRules.of(Optional.empty(), 1, Optional.empty(), Optional.empty()),
            CLOSE_TIMEOUT,
            Optional.empty());

    /**
     * Returns the built-in defaults with a default consumer group.
     *
     * @param group the group for listeners that set none
     * @return the defaults
     */
    public static ListenerDefaults ofGroup(String group) {
        return new ListenerDefaults(
                group, NONE.autoStartup, NONE.concurrency, NONE.lane, NONE.retry, NONE.closeTimeout, NONE.executor);
    }

    ConsumerBuilder applyTo(ConsumerBuilder consumer) {
        concurrency.ifPresent(consumer::concurrency);
        lane.ifPresent(consumer::lane);
        executor.ifPresentOrElse(consumer::executor, consumer::platformThreads);
        return consumer.retry(retry).closeTimeout(closeTimeout);
    }
}
