package io.ternmq.runtime.message;

import java.time.Instant;

/** Converts instants to the epoch milliseconds that engines store. */
public final class EpochMillis {

    /** The end of the year 9999, the latest supported timestamp. */
    private static final Instant LAST = Instant.ofEpochMilli(253_402_300_799_999L);

    private EpochMillis() {}

    /** Returns epoch milliseconds, clamped to the years 1970 to 9999. */
    public static long ms(Instant instant) {
        if (instant.isBefore(Instant.EPOCH)) {
            return 0;
        }
        return (instant.isAfter(LAST) ? LAST : instant).toEpochMilli();
    }
}
