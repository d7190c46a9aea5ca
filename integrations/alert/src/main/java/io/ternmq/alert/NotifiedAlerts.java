package io.ternmq.alert;

import io.ternmq.alert.rule.Alert;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The firing alerts that a channel has been notified of. */
record NotifiedAlerts(List<Entry> alerts) {
    static final NotifiedAlerts EMPTY = new NotifiedAlerts(List.of());

    NotifiedAlerts {
        alerts = List.copyOf(alerts);
    }

    /** An alert and its last notification; both times are epoch milliseconds. */
    record Entry(String rule, String subject, long sinceMs, String text, long toldMs) {
        Alert alert() {
            return new Alert(rule, subject, Instant.ofEpochMilli(sinceMs), text);
        }
    }

    Map<Alert.Key, Entry> byKey() {
        Map<Alert.Key, Entry> byKey = new HashMap<>();
        alerts.forEach(entry -> byKey.put(new Alert.Key(entry.rule, entry.subject), entry));
        return byKey;
    }

    /** Returns the state after a notification. */
    NotifiedAlerts with(List<Alert> firing, List<Alert> resolved, long nowMs) {
        Map<Alert.Key, Entry> next = byKey();
        resolved.forEach(alert -> next.remove(alert.key()));
        firing.forEach(alert -> next.put(
                alert.key(),
                new Entry(alert.rule(), alert.subject(), alert.since().toEpochMilli(), alert.text(), nowMs)));
        return new NotifiedAlerts(new ArrayList<>(next.values()));
    }
}
