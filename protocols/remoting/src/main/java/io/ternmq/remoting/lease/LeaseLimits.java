package io.ternmq.remoting.lease;

import org.jspecify.annotations.Nullable;

/**
 * The limits beyond which POP requests are rejected. Limits that merely cap a requested value are in the broker's
 * remoting profile.
 */
final class LeaseLimits {

    /** Minimum invisible time, which gives the client time to acknowledge. */
    static final long INVISIBLE_MS_MIN = 1_000;

    /** Maximum delay of a redelivery. */
    static final long RETRY_DELAY_MS_MAX = 365L * 24 * 3_600_000;
    /** Maximum messages per batch acknowledgement. */
    static final int ACKNOWLEDGED_COUNT_MAX = 8_192;

    private LeaseLimits() {}

    /** Returns an error message if the invisible time is out of range, or else null. */
    static @Nullable String validate(long invisibleMs, long minMs, long maxMs) {
        return invisibleMs >= minMs && invisibleMs <= maxMs
                ? null
                : "invisibleTime: " + invisibleMs + " (expected: " + minMs + ".." + maxMs + " milliseconds)";
    }
}
