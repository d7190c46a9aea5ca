package io.ternmq.admin;

import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An amount of each thing that a quota limits, for one user on all protocols and nodes together. As a limit, 0 means
 * unlimited, and null means that the default quota applies.
 *
 * @param bytesIn the bytes per second of the messages that the user sends
 * @param bytesOut the bytes per second of the messages that the user consumes
 * @param connections open connections; for HTTP, requests in progress
 * @param partitions the partitions that the user has created in topics that still exist
 * @param storedBytes the size of the messages that the user has sent, and that are still retained
 */
public record Quota(
        @Nullable Long bytesIn,
        @Nullable Long bytesOut,
        @Nullable Long connections,
        @Nullable Long partitions,
        @Nullable Long storedBytes) {
    /** Stands for the default quota where a user's name is expected. Nobody can log in with this name. */
    public static final String DEFAULT_USER = "*";

    /** The greatest limit, which JSON and Kafka's protocol still carry exactly. */
    public static final long LIMIT_MAX = 1L << 52;

    public static final Quota NONE = new Quota(null, null, null, null, null);

    /** One of the amounts. */
    public enum Kind {
        BYTES_IN,
        BYTES_OUT,
        CONNECTIONS,
        PARTITIONS,
        STORED_BYTES;

        /** Returns a name such as {@code bytes-in}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        public boolean isInBytes() {
            return this != CONNECTIONS && this != PARTITIONS;
        }
    }

    public static Quota of(Function<Kind, @Nullable Long> amount) {
        return new Quota(
                amount.apply(Kind.BYTES_IN),
                amount.apply(Kind.BYTES_OUT),
                amount.apply(Kind.CONNECTIONS),
                amount.apply(Kind.PARTITIONS),
                amount.apply(Kind.STORED_BYTES));
    }

    public @Nullable Long get(Kind kind) {
        return switch (kind) {
            case BYTES_IN -> bytesIn;
            case BYTES_OUT -> bytesOut;
            case CONNECTIONS -> connections;
            case PARTITIONS -> partitions;
            case STORED_BYTES -> storedBytes;
        };
    }

    /** Returns these amounts, with those of the other quota in place of the missing ones. */
    public Quota orElse(Quota other) {
        return of(kind -> get(kind) == null ? other.get(kind) : get(kind));
    }

    /** Throws {@link AdminException} unless every amount is a valid limit. */
    public void checkLimits() {
        for (Kind kind : Kind.values()) {
            Long limit = get(kind);
            if (limit != null && (limit < 0 || limit > LIMIT_MAX)) {
                throw AdminException.invalid(
                        kind.label() + ": " + limit + " (expected: 1.." + LIMIT_MAX + ", or 0 for no limit)");
            }
        }
    }

    @Override
    public String toString() {
        return Stream.of(Kind.values())
                .filter(kind -> get(kind) != null)
                .map(kind -> kind.label() + " " + get(kind))
                .collect(Collectors.joining(", "));
    }
}
