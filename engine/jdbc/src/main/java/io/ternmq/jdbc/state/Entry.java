package io.ternmq.jdbc.state;

import java.util.concurrent.ThreadLocalRandom;

/**
 * A stored value.
 *
 * @param version a positive random number that changes with each write
 */
public record Entry(String name, String value, long version) {

    public static final long ABSENT = 0;

    public static long newVersion() {
        return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }
}
