package io.ternmq.admin;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** A permission on a topic or group. */
public enum Right {
    SEND(1),
    /** Read a topic, or consume as a member of a group. */
    RECEIVE(2),
    /** Create, update and delete a topic or group. */
    MANAGE(4),
    /** Create a topic. {@link #MANAGE} includes it. */
    CREATE(8),
    /** See a resource and its settings, but no messages. Every other right includes it. */
    VIEW(16);

    private final int bit;

    Right(int bit) {
        this.bit = bit;
    }

    public int bit() {
        return bit;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Parses a right, ignoring case. Throws {@link IllegalArgumentException} if it is unknown. */
    public static Right parse(String label) {
        for (Right right : values()) {
            if (right.label().equals(label.toLowerCase(Locale.ROOT))) {
                return right;
            }
        }
        throw new IllegalArgumentException("right: " + label + " (expected: "
                + Arrays.stream(values()).map(Right::label).collect(Collectors.joining(", ")) + ")");
    }
}
