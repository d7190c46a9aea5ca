package io.ternmq.admin;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** A user's server-wide permissions, in ascending order. Grants add to the role. */
public enum Role {
    /** Only what is granted explicitly. For applications. */
    APPLICATION,
    /** Read-only access to everything, including messages. */
    READER,
    /** May send, receive and change everything except users. */
    OPERATOR,
    ADMIN;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean includes(Role other) {
        return compareTo(other) >= 0;
    }

    /** Parses a role, ignoring case. Throws {@link IllegalArgumentException} if it is unknown. */
    public static Role parse(String label) {
        for (Role role : values()) {
            if (role.label().equals(label.toLowerCase(Locale.ROOT))) {
                return role;
            }
        }
        throw new IllegalArgumentException("role: " + label + " (expected: "
                + Arrays.stream(values()).map(Role::label).collect(Collectors.joining(", ")) + ")");
    }
}
