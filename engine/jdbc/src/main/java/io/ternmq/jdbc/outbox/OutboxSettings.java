package io.ternmq.jdbc.outbox;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The settings that an outbox has besides those of a database queue.
 *
 * @param address of the queue that the messages are for, without secrets
 * @param relays false if this instance only sends
 * @param adopted the topics of other senders that this instance relays on the operator's word
 */
public record OutboxSettings(String name, String address, boolean relays, List<String> adopted) {

    static final String DEFAULT_NAME = "outbox";

    /** Removes the outbox's own settings from the map, and returns them. */
    public static OutboxSettings takeFrom(Map<String, String> settings) {
        String relay = take(settings, "relay", "true");
        if (!relay.equals("true") && !relay.equals("false")) {
            throw new IllegalArgumentException("outbox.relay: '" + relay + "' (expected: true or false)");
        }
        return new OutboxSettings(
                take(settings, "name", DEFAULT_NAME),
                take(settings, "address", "")
                        .replaceFirst("//.*@", "//")
                        .replaceAll("(?i)((?:password|secret|token|credentials)[^=&]*=)[^&]*", "$1***"),
                relay.equals("true"),
                Stream.of(take(settings, "adopt", "").split(",", -1))
                        .map(String::strip)
                        .filter(topic -> !topic.isEmpty())
                        .toList());
    }

    /** Removes the setting {@code open} from the map, and returns whether the tables are created only when needed. */
    public static boolean takeIsOnDemand(Map<String, String> settings) {
        String open = take(settings, "open", "at-start");
        if (!open.equals("at-start") && !open.equals("on-demand")) {
            throw new IllegalArgumentException("outbox.open: '" + open + "' (expected: at-start or on-demand)");
        }
        return open.equals("on-demand");
    }

    private static String take(Map<String, String> settings, String name, String otherwise) {
        return Objects.requireNonNullElse(settings.remove(name), otherwise);
    }
}
