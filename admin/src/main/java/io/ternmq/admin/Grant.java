package io.ternmq.admin;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Permissions on topics, groups, MQTT topic filters or Kafka's transactional ids.
 *
 * @param pattern a name, a prefix followed by {@code *}, or {@code *} alone for all; for {@link Kind#MQTT}, a
 *     topic filter
 * @param rights at least one
 */
public record Grant(Kind kind, @Name String pattern, Set<Right> rights) {
    private static final String WILDCARD = "*";

    public enum Kind {
        TOPIC,
        GROUP,
        /**
         * An MQTT topic filter, in which a level may be <code>${user}</code> or <code>${clientid}</code>. Such a grant
         * applies to MQTT clients only.
         */
        MQTT,
        /** The {@code transactional.id} of a Kafka producer. Using it needs {@link Right#SEND}. */
        TRANSACTION;

        private Set<Right> applicable() {
            return switch (this) {
                case TOPIC -> EnumSet.allOf(Right.class);
                case GROUP -> EnumSet.of(Right.RECEIVE, Right.MANAGE, Right.VIEW);
                case MQTT -> EnumSet.of(Right.SEND, Right.RECEIVE);
                case TRANSACTION -> EnumSet.of(Right.SEND, Right.VIEW);
            };
        }

        /** Returns whether patterns of this kind are stored as {@link NameEscaping} says, instead of verbatim. */
        public boolean isEscaped() {
            return this == TOPIC || this == GROUP;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Escapes spaces, because they separate the grants in a list. */
        private String encode(String pattern) {
            return (isEscaped() ? pattern : pattern.replace("%", "%25")).replace(" ", "%20");
        }

        private String decode(String text) {
            return isEscaped() ? text : text.replace("%20", " ").replace("%25", "%");
        }
    }

    public record Resource(Kind kind, @Name String pattern) {
        public boolean matches(String name) {
            return Grant.matches(pattern, name);
        }

        @Override
        public String toString() {
            return kind.label() + ":" + kind.encode(pattern);
        }

        /** Parses text such as {@code topic:orders*}. Throws {@link IllegalArgumentException} if it is malformed. */
        public static Resource parse(String text) {
            int colon = text.indexOf(':');
            if (colon < 0) {
                throw new IllegalArgumentException(
                        "rights on: " + text + " (expected: such as topic:orders* or group:billing)");
            }
            Kind kind = Grant.kind(text.substring(0, colon));
            return new Resource(kind, kind.decode(text.substring(colon + 1)));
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
        if (kind == Kind.MQTT && rights.contains(Right.MANAGE)) {
            throw new IllegalArgumentException("rights on mqtt " + pattern + ": manage (expected: send or receive)");
        }
        if (!kind.applicable().containsAll(rights)) {
            throw new IllegalArgumentException("rights on " + kind.label() + " " + pattern + ": " + labels(rights)
                    + " (expected: some of " + labels(kind.applicable()) + ")");
        }
        rights = Collections.unmodifiableSet(EnumSet.copyOf(rights));
    }

    public Resource resource() {
        return new Resource(kind, pattern);
    }

    public boolean matches(String name) {
        return matches(pattern, name);
    }

    private static boolean matches(String pattern, String name) {
        return pattern.endsWith(WILDCARD)
                ? name.regionMatches(0, pattern, 0, pattern.length() - 1)
                : name.equals(pattern);
    }

    /** Returns whether some name matches both patterns. */
    public boolean overlaps(Grant other) {
        return matches(other.pattern) || other.matches(pattern);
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
        return resource() + "=" + labels(rights);
    }

    private static String labels(Set<Right> rights) {
        return rights.stream().sorted().map(Right::label).collect(Collectors.joining(","));
    }

    /** Parses a grant. Throws {@link IllegalArgumentException} if the text is malformed. */
    public static Grant parse(String text) {
        int colon = text.indexOf(':');
        int equals = text.lastIndexOf('=');
        if (colon < 0 || equals < colon) {
            throw new IllegalArgumentException(
                    "grant: " + text + " (expected: such as topic:orders*=send,receive or group:billing=receive)");
        }
        Kind kind = kind(text.substring(0, colon));
        Set<Right> rights = EnumSet.noneOf(Right.class);
        for (String label : text.substring(equals + 1).split(",", -1)) {
            rights.add(Right.parse(label));
        }
        return new Grant(kind, kind.decode(text.substring(colon + 1, equals)), rights);
    }

    private static Kind kind(String label) {
        for (Kind kind : Kind.values()) {
            if (kind.label().equals(label)) {
                return kind;
            }
        }
        throw new IllegalArgumentException("grant: on '" + label + "' (expected: topic, group, mqtt or transaction)");
    }
}
