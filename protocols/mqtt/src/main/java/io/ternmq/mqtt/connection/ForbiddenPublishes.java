package io.ternmq.mqtt.connection;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reports the MQTT 3 clients that have recently published where they may not. MQTT 3 cannot tell a client so, and the
 * client repeats the message after each reconnect. Thread-safe.
 */
final class ForbiddenPublishes implements Supplier<List<HealthProblem>> {
    /** Longer than the two minutes that Paho's clients wait at most before they reconnect. */
    static final long RECENT_MS = 180_000;

    private static final int NAMED_CLIENTS_MAX = 3;
    private static final int NAME_CHARS_MAX = 120;

    private final LongSupplier clockMs;
    private final boolean areDropped;

    /** By client id, oldest first. */
    private final Map<String, Attempt> latest = new LinkedHashMap<>();

    private long count;

    private record Attempt(String topic, long timeMs) {}

    ForbiddenPublishes(LongSupplier clockMs, boolean areDropped) {
        this.clockMs = clockMs;
        this.areDropped = areDropped;
    }

    synchronized void add(String clientId, String topic) {
        expire();
        count++;
        latest.remove(shortened(clientId));
        latest.put(shortened(clientId), new Attempt(shortened(topic), clockMs.getAsLong()));
        if (latest.size() > NAMED_CLIENTS_MAX) {
            latest.remove(latest.keySet().iterator().next());
        }
    }

    private static String shortened(String name) {
        return name.length() > NAME_CHARS_MAX ? name.substring(0, NAME_CHARS_MAX) + "…" : name;
    }

    private void expire() {
        long sinceMs = clockMs.getAsLong() - RECENT_MS;
        latest.values().removeIf(attempt -> attempt.timeMs < sinceMs);
        count = latest.isEmpty() ? 0 : count;
    }

    @Override
    public synchronized List<HealthProblem> get() {
        expire();
        if (latest.isEmpty()) {
            return List.of();
        }
        String attempts = latest.entrySet().stream()
                .map(each -> "'" + each.getKey() + "' to '" + each.getValue().topic + "'")
                .collect(Collectors.joining(", "));
        String detail = "forbidden publishes of MQTT 3 clients: " + count + (areDropped ? " dropped" : " rejected")
                + ", most recently by " + attempts;
        return List.of(ProblemKind.FORBIDDEN_PUBLISH.at("MQTT", detail));
    }
}
