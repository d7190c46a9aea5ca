package io.ternmq.admin;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Permissions on topics or groups.
 *
 * @param kind the resource type
 * @param pattern a name, a prefix followed by {@code *}, or {@code *} alone for all
 * @param rights at least one
 */
public record Grant(Kind kind, @Name String pattern, Set<Right> rights) {
    private static final String WILDCARD = "*";

    /** The resource type. */
    public enum Kind {
        TOPIC,
        GROUP;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The resources that a grant applies to. */
    public record Resource(Kind kind, @Name String pattern) {
        @Override
        public String toString() {
            return kind.label() + ":" + pattern;
        }

        /** Parses text such as {@code topic:orders*}. Throws {@link IllegalArgumentException} if it is malformed. */
        public static Resource parse(String text) {
            int colon = text.indexOf(':');
            if (colon < 0) {
                throw new IllegalArgumentException(
                        "rights on: " + text + " (expected: such as topic:orders* or group:billing)");
            }
            return new Resource(Grant.kind(text.substring(0, colon)), text.substring(colon + 1));
        }
    }

    /** Throws {@link IllegalArgumentException} if the set of rights is invalid. */
    public Grant {
        if (rights.isEmpty()) {
            throw new IllegalArgumentException("rights on " + kind.label() + " " + pattern + ": none (expected: one)");
        }
        if (kind == Kind.GROUP && rights.contains(Right.SEND)) {
            throw new IllegalArgumentException(
                    "rights on group " + pattern + ": send (expected: receive or manage; messages are sent to topics)");
        }
        rights = Set.copyOf(rights);
    }

    public boolean matches(String name) {
        return pattern.endsWith(WILDCARD)
                ? name.regionMatches(0, pattern, 0, pattern.length() - 1)
                : name.equals(pattern);
    }

    public int bits() {
        int bits = 0;
        for (Right right : rights) {
            bits |= right.bit();
        }
        return bits;
    }

    /** Returns the format that {@link #parse} reads, such as {@code topic:orders*=receive,send}. */
    @Override
    public String toString() {
        return kind.label() + ":" + pattern + "="
                + rights.stream().sorted().map(Right::label).collect(Collectors.joining(","));
    }

    /** Parses a grant. Throws {@link IllegalArgumentException} if the text is malformed. */
    public static Grant parse(String text) {
        int colon = text.indexOf(':');
        int equals = text.indexOf('=', colon + 1);
        if (colon < 0 || equals < 0) {
            throw new IllegalArgumentException(
                    "grant: " + text + " (expected: such as topic:orders*=send,receive or group:billing=receive)");
        }
        Kind kind = kind(text.substring(0, colon));
        Set<Right> rights = EnumSet.noneOf(Right.class);
        for (String label : text.substring(equals + 1).split(",", -1)) {
            rights.add(Right.parse(label));
        }
        return new Grant(kind, text.substring(colon + 1, equals), rights);
    }

    private static Kind kind(String label) {
        for (Kind kind : Kind.values()) {
            if (kind.label().equals(label)) {
                return kind;
            }
        }
        throw new IllegalArgumentException("grant: on '" + label + "' (expected: topic or group)");
    }
}
