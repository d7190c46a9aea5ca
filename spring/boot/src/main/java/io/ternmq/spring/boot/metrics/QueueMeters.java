package io.ternmq.spring.boot.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.ternmq.Admin;
import io.ternmq.Health;
import io.ternmq.Lag;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.TopicDescription;
import io.ternmq.spring.listener.TernListenerContainer;
import io.ternmq.spring.listener.TernListenerRegistry;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures queue availability and listener lag. A background thread polls the queues, so that a metrics scrape never
 * waits for an unresponsive one. Thread-safe.
 */
final class QueueMeters implements MeterBinder, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(QueueMeters.class);
    private static final double MS_PER_SECOND = 1_000;

    private final Map<String, TernMQ> queues;
    private final TernListenerRegistry listeners;
    private final List<Gauges> gauges = new CopyOnWriteArrayList<>();
    private final ScheduledThreadPoolExecutor timer;

    /**
     * Starts polling, which has no effect until a registry is bound.
     *
     * @param queues by bean name
     * @param interval 1 ms or more
     */
    QueueMeters(Map<String, TernMQ> queues, TernListenerRegistry listeners, Duration interval) {
        if (interval.toMillis() < 1) {
            throw new IllegalArgumentException("ternmq.metrics.interval: " + interval + " (expected: 1ms or more)");
        }
        this.queues = Map.copyOf(queues);
        this.listeners = listeners;
        this.timer = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "ternmq-metrics");
            thread.setDaemon(true);
            return thread;
        });
        var _ = timer.scheduleWithFixedDelay(
                this::measure, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauges.add(new Gauges(registry));
    }

    private void measure() {
        if (gauges.isEmpty()) {
            return;
        }
        try {
            Set<TernMQ> up = Collections.newSetFromMap(new IdentityHashMap<>());
            queues.values().stream().filter(QueueMeters::isUp).forEach(up::add);
            List<Gauges.Queue> allQueues = queues.entrySet().stream()
                    .map(queue -> new Gauges.Queue(queue.getKey(), up.contains(queue.getValue())))
                    .toList();
            List<Gauges.Listener> allListeners = listeners.listeners().stream()
                    .map(listener -> measured(listener, up))
                    .toList();
            gauges.forEach(each -> each.update(allQueues, allListeners));
            Map<String, Lag> outboxes = new HashMap<>();
            queues.forEach((name, queue) -> queue.admin().outboxLag().ifPresent(lag -> outboxes.put(name, lag)));
            gauges.forEach(each -> each.updateOutboxes(outboxes));
        } catch (RuntimeException e) { // an exception would cancel the periodic task
            LOG.warn("Failed to collect queue and listener metrics", e);
        }
    }

    private static boolean isUp(TernMQ queue) {
        return queue.admin().health().status() != Health.Status.DOWN;
    }

    /**
     * Samples a listener. If its queue is down, the values are reported as unknown without a query, which would only
     * time out.
     */
    private Gauges.Listener measured(TernListenerContainer listener, Set<TernMQ> up) {
        if (!up.contains(listeners.queue(listener))) {
            return unknown(listener);
        }
        Admin admin = listeners.queue(listener).admin();
        try {
            Lag lag = listener.lag();
            return new Gauges.Listener(
                    listener.id(),
                    listener.group(),
                    isConsuming(listener),
                    lag.messages(),
                    lag.age().toMillis() / MS_PER_SECOND,
                    admin.topic(admin.deadLetterTopic(listener.group()))
                            .map(TopicDescription::messages)
                            .orElse(0L));
        } catch (TernMQException e) {
            return unknown(listener);
        }
    }

    private static Gauges.Listener unknown(TernListenerContainer listener) {
        return new Gauges.Listener(
                listener.id(), listener.group(), isConsuming(listener), Double.NaN, Double.NaN, Double.NaN);
    }

    private static boolean isConsuming(TernListenerContainer listener) {
        return listener.isRunning() && !listener.isPaused();
    }

    /** Stops polling without interrupting a running poll. */
    @Override
    public void close() {
        timer.shutdown();
    }
}
