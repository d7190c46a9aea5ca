package io.ternmq.spring.boot.health;

import io.ternmq.Health;
import io.ternmq.Lag;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.spring.listener.TernListenerContainer;
import io.ternmq.spring.listener.TernListenerRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the application's queues and listeners. The result is down if a queue is down or a group's lag exceeds its
 * limit. Thread-safe.
 */
final class QueuesHealth {

    private final Map<String, TernMQ> queues;
    private final TernListenerRegistry listeners;
    private final @Nullable Long lagMessagesMax;
    private final @Nullable Duration lagAgeMax;

    /**
     * @param queues by bean name
     * @param lagMessagesMax null for no limit
     * @param lagAgeMax null for no limit
     */
    QueuesHealth(
            Map<String, TernMQ> queues,
            TernListenerRegistry listeners,
            @Nullable Long lagMessagesMax,
            @Nullable Duration lagAgeMax) {
        this.queues = Map.copyOf(queues);
        this.listeners = listeners;
        this.lagMessagesMax = lagMessagesMax;
        this.lagAgeMax = lagAgeMax;
    }

    /**
     * The result of a check.
     *
     * @param up true if healthy or only degraded
     * @param details by queue and by listener
     */
    record Result(boolean up, Map<String, Object> details) {}

    Result check() {
        boolean up = true;
        Map<String, Object> details = new LinkedHashMap<>();
        for (Map.Entry<String, TernMQ> queue : queues.entrySet()) {
            Health health = queue.getValue().admin().health();
            up &= health.status() != Health.Status.DOWN;
            details.put(queue.getKey(), described(health.status().name(), health.reasons()));
        }
        if (up) { // skip the listeners if a queue is down, or each lag query would wait for a timeout
            for (TernListenerContainer listener : listeners.listeners()) {
                if (listener.isRunning()) {
                    up &= checkListener(listener, details);
                }
            }
        }
        return new Result(up, details);
    }

    private static Map<String, Object> described(String status, List<String> reasons) {
        return reasons.isEmpty() ? Map.of("status", status) : Map.of("status", status, "reasons", reasons);
    }

    private boolean checkListener(TernListenerContainer listener, Map<String, Object> details) {
        Lag lag;
        try {
            lag = listener.lag();
        } catch (TernMQException e) {
            details.put(listener.id(), described("UNKNOWN", List.of(e.toString())));
            return true; // an unknown lag does not count as down, since the queue has just reported that it is up
        }
        List<String> reasons = lagViolations(lag);
        Map<String, Object> described = new LinkedHashMap<>(described(reasons.isEmpty() ? "UP" : "DOWN", reasons));
        described.put("group", listener.group());
        described.put("lagMessages", lag.messages());
        described.put("lagAge", lag.age().toString());
        details.put(listener.id(), described);
        return reasons.isEmpty();
    }

    private List<String> lagViolations(Lag lag) {
        List<String> reasons = new ArrayList<>();
        if (lagMessagesMax != null && lag.messages() > lagMessagesMax) {
            reasons.add(lag.messages() + " messages wait, and the limit is " + lagMessagesMax);
        }
        if (lagAgeMax != null && lag.age().compareTo(lagAgeMax) > 0) {
            reasons.add("a message has waited for " + lag.age() + ", and the limit is " + lagAgeMax);
        }
        return reasons;
    }
}
