package io.ternmq.broker.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Converts log timestamps for admin responses. */
final class Timestamps {
    private Timestamps() {}

    /** Converts epoch milliseconds; a negative value means none and yields null. */
    static @Nullable Instant of(long timeMs) {
        return timeMs < 0 ? null : Instant.ofEpochMilli(timeMs);
    }
}
