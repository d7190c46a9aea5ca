package io.ternmq.protocol.attribute;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The group attributes that apply to Kafka's share consumers. They have the names of Kafka's group settings. */
public final class ShareGroupAttributes {
    public static final String START = "share.auto.offset.reset";
    public static final String START_DEFAULT = "latest";
    public static final String LEASE_MS = "share.record.lock.duration.ms";
    public static final int LEASE_MS_DEFAULT = 30_000;

    /** Applies to all leases of the group, in any protocol. */
    public static final String ISOLATION = "share.isolation.level";

    public static final String ISOLATION_DEFAULT = "read_committed";
    public static final List<String> ALL = List.of(START, LEASE_MS, ISOLATION);

    private static final String UNCOMMITTED = "read_uncommitted";
    private static final String EARLIEST = "earliest";
    private static final int LEASE_MS_MIN = 1_000;
    private static final int LEASE_MS_MAX = 12 * 3_600_000;

    private ShareGroupAttributes() {}

    /** Validates one of these attributes. Returns an error message, or null if it is valid. */
    public static @Nullable String problem(String name, String value) {
        if (name.equals(START)) {
            return value.equals(START_DEFAULT) || value.equals(EARLIEST)
                    ? null
                    : START + ": " + value + " (expected: latest or earliest)";
        }
        if (name.equals(ISOLATION)) {
            return value.equals(ISOLATION_DEFAULT) || value.equals(UNCOMMITTED)
                    ? null
                    : ISOLATION + ": " + value + " (expected: read_committed or read_uncommitted)";
        }
        int leaseMs = value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : 0;
        return leaseMs >= LEASE_MS_MIN && leaseMs <= LEASE_MS_MAX
                ? null
                : LEASE_MS + ": " + value + " (expected: " + LEASE_MS_MIN + ".." + LEASE_MS_MAX + ")";
    }

    public static boolean readsUncommitted(Map<String, String> attributes) {
        return UNCOMMITTED.equals(attributes.get(ISOLATION));
    }

    public static boolean startsAtEnd(Map<String, String> attributes) {
        return !EARLIEST.equals(attributes.get(START));
    }

    /**
     * Returns the default for an invalid value, which only a version that did not validate attributes can have stored.
     */
    public static int leaseMs(Map<String, String> attributes) {
        String text = attributes.get(LEASE_MS);
        return text == null || problem(LEASE_MS, text) != null ? LEASE_MS_DEFAULT : Integer.parseInt(text);
    }
}
