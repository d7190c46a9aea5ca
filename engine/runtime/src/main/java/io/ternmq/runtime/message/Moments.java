package io.ternmq.runtime.message;

import java.time.Instant;

/** Converts instants to the epoch milliseconds that engines store. */
public final class Moments {

    /** The end of the year 9999, the latest supported timestamp. */
    private static final Instant LAST = Instant.ofEpochMilli(253_402_300_799_999L);

    private Moments() {}

    /** Returns epoch milliseconds, clamped to the years 1970 to 9999. */
    public static long ms(Instant moment) {
        if (moment.isBefore(Instant.EPOCH)) {
            return 0;
        }
        return (moment.isAfter(LAST) ? LAST : moment).toEpochMilli();
    }
}
