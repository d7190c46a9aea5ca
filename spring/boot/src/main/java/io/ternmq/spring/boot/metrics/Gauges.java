package io.ternmq.spring.boot.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.ternmq.Lag;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The queue and listener gauges of one registry. Gauges of removed queues and listeners are unregistered. */
final class Gauges {

    record Queue(String name, boolean up) {}

    /**
     * A sample of a listener; unknown values are NaN.
     *
     * @param lag the group's unconsumed messages
     * @param lagSeconds the age of the oldest one
     * @param deadLetters the group's retained dead letters
     */
    record Listener(String id, String group, boolean running, double lag, double lagSeconds, double deadLetters) {}

    private final MultiGauge up;
    private final MultiGauge running;
    private final MultiGauge lag;
    private final MultiGauge lagAge;
    private final MultiGauge deadLetters;
    private final MultiGauge outboxLag;
    private final MultiGauge outboxLagAge;

    Gauges(MeterRegistry registry) {
        outboxLag = gauge("ternmq.outbox.lag", "Committed messages that the outbox has not relayed")
                .baseUnit("messages")
                .register(registry);
        outboxLagAge = gauge("ternmq.outbox.lag.age", "Age of the oldest message in the outbox")
                .baseUnit("seconds")
                .register(registry);
        up = gauge("ternmq.queue.up", "1 if the queue is up, 0 if it is down").register(registry);
        running = gauge("ternmq.listener.running", "1 while the listener consumes, 0 while it is stopped or paused")
                .register(registry);
        lag = gauge("ternmq.listener.lag", "Unconsumed messages of the listener's group")
                .baseUnit("messages")
                .register(registry);
        lagAge = gauge("ternmq.listener.lag.age", "Age of the oldest unconsumed message of the listener's group")
                .baseUnit("seconds")
                .register(registry);
        deadLetters = gauge("ternmq.listener.dead.letters", "Retained dead letters of the listener's group")
                .register(registry);
    }

    private static MultiGauge.Builder gauge(String name, String description) {
        return MultiGauge.builder(name).description(description);
    }

    void update(List<Queue> queues, List<Listener> listeners) {
        up.register(
                queues.stream()
                        .map(queue -> Row.of(Tags.of("queue", queue.name()), queue.up() ? 1 : 0))
                        .toList(),
                true);
        update(running, listeners, listener -> listener.running() ? 1 : 0);
        update(lag, listeners, Listener::lag);
        update(lagAge, listeners, Listener::lagSeconds);
        update(deadLetters, listeners, Listener::deadLetters);
    }

    /** @param lags by queue name */
    void updateOutboxes(Map<String, Lag> lags) {
        update(outboxLag, lags, Lag::messages);
        update(outboxLagAge, lags, each -> each.age().toMillis() / 1_000.0);
    }

    private static void update(MultiGauge gauge, Map<String, Lag> lags, ToDoubleFunction<Lag> value) {
        gauge.register(
                lags.entrySet().stream()
                        .map(each -> Row.of(Tags.of("queue", each.getKey()), value.applyAsDouble(each.getValue())))
                        .toList(),
                true);
    }

    private static void update(MultiGauge gauge, List<Listener> listeners, ToDoubleFunction<Listener> value) {
        gauge.register(
                listeners.stream()
                        .map(listener -> Row.of(
                                Tags.of("listener", listener.id(), "messaging.consumer.group.name", listener.group()),
                                value.applyAsDouble(listener)))
                        .toList(),
                true);
    }
}
