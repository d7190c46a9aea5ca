package io.ternmq.alert.rule;

import io.ternmq.admin.AlertRule;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tracks pending and firing alerts and their start times. Not thread-safe. */
public final class ActiveAlerts {
    /** Maximum number of tracked alerts; more would not be useful. */
    public static final int COUNT_MAX = LimitKind.ALERTS.max();

    /**
     * How many alerts each rule may have even at the limit. Otherwise an application that leaks groups would fill the
     * limit through one rule, and a full disk or a dead node would not be notified.
     */
    private static final int RESERVED_PER_RULE = 10;

    /** An alert is resolved only after its rule has not been violated for this long, to avoid flapping. */
    static final long CLEAR_MS = 60_000;

    private final Map<Alert.Key, State> states = new HashMap<>();

    private final Limit limit;

    public ActiveAlerts(Limit limit) {
        this.limit = limit;
        limit.measure(() -> new Limit.Use(states.size(), COUNT_MAX));
    }

    private static final class State {
        private Alert alert;
        private boolean active;
        private long seenMs;

        State(Alert alert, boolean active, long seenMs) {
            this.alert = alert;
            this.active = active;
            this.seenMs = seenMs;
        }
    }

    /** Restores an alert that was notified before a restart. It keeps firing until an evaluation resolves it. */
    public void restore(Alert notified, long nowMs) {
        states.putIfAbsent(notified.key(), new State(notified, true, nowMs));
    }

    public void update(AlertRule rule, List<RuleViolation> findings, long nowMs) {
        Set<String> found = new HashSet<>();
        long ruleCount = states.keySet().stream()
                .filter(key -> key.rule().equals(rule.name()))
                .count();
        for (RuleViolation violation : findings) {
            found.add(violation.subject());
            Alert.Key key = new Alert.Key(rule.name(), violation.subject());
            State state = states.get(key);
            if (state == null) {
                if (!violation.canStartAlert()) {
                    continue;
                }
                if (states.size() >= COUNT_MAX && ruleCount >= RESERVED_PER_RULE) {
                    limit.hit(rule.name());
                    continue;
                }
                Instant since = Instant.ofEpochMilli(nowMs);
                state = new State(new Alert(rule.name(), violation.subject(), since, violation.text()), false, nowMs);
                states.put(key, state);
                ruleCount++;
            }
            state.seenMs = nowMs;
            // After the clock was set back, a pending alert must not wait until it has caught up.
            boolean isInFuture = !state.active && state.alert.since().toEpochMilli() > nowMs;
            Instant began = isInFuture ? Instant.ofEpochMilli(nowMs) : state.alert.since();
            state.alert = new Alert(rule.name(), violation.subject(), began, violation.text());
            state.active |= nowMs - state.alert.since().toEpochMilli() >= rule.forMs();
        }
        states.entrySet()
                .removeIf(entry -> entry.getKey().rule().equals(rule.name())
                        && !found.contains(entry.getKey().subject())
                        && (!entry.getValue().active || Math.abs(nowMs - entry.getValue().seenMs) >= CLEAR_MS));
    }

    public void retainRules(Set<String> rules) {
        states.keySet().removeIf(key -> !rules.contains(key.rule()));
    }

    /** Returns the firing alerts, in no particular order. */
    public List<Alert> list() {
        return states.values().stream()
                .filter(state -> state.active)
                .map(state -> state.alert)
                .toList();
    }
}
