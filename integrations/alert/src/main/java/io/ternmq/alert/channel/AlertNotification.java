package io.ternmq.alert.channel;

import io.ternmq.alert.rule.Alert;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;

/**
 * One notification to a channel.
 *
 * @param server the name of the server that raised the alerts
 * @param firing the alerts that have begun to fire, or whose notification is repeated
 * @param unchanged the other alerts that the channel was notified of, and that still fire
 */
public record AlertNotification(String server, List<Alert> firing, List<Alert> resolved, List<Alert> unchanged) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("MM-dd HH:mm 'UTC'").withZone(ZoneOffset.UTC);

    public AlertNotification {
        firing = List.copyOf(firing);
        resolved = List.copyOf(resolved);
        unchanged = List.copyOf(unchanged);
    }

    /** Returns a notification without alerts, which tests a channel. */
    public static AlertNotification test(String server) {
        return new AlertNotification(server, List.of(), List.of(), List.of());
    }

    boolean isTest() {
        return firing.isEmpty() && resolved.isEmpty();
    }

    public String title() {
        List<String> parts = new ArrayList<>();
        if (!firing.isEmpty()) {
            parts.add(firing.size() + (firing.size() == 1 ? " alert" : " alerts"));
        }
        if (!resolved.isEmpty()) {
            parts.add(resolved.size() + " all clear");
        }
        return "TernMQ " + server + ": " + (isTest() ? "this is a test" : String.join(", ", parts));
    }

    /** Returns the title and one line per alert, truncated to {@code bytesMax} bytes of UTF-8. */
    public String text(int bytesMax) {
        List<String> lines = new ArrayList<>();
        firing.forEach(alert -> lines.add(
                "ALERT " + alert.rule() + ": " + alert.text() + " (since " + TIME.format(alert.since()) + ")"));
        resolved.forEach(alert ->
                lines.add("ALL CLEAR " + alert.rule() + ": " + alert.subject() + " (was: " + alert.text() + ")"));
        StringBuilder text = new StringBuilder(title());
        int bytes = bytes(title());
        for (int i = 0; i < lines.size(); i++) {
            String left = "\n… and " + (lines.size() - i) + " more";
            String line = "\n" + lines.get(i);
            boolean isLast = i == lines.size() - 1;
            if (bytes + bytes(line) + (isLast ? 0 : bytes(left)) > bytesMax) {
                return text.append(left).toString();
            }
            text.append(line);
            bytes += bytes(line);
        }
        return text.toString();
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
