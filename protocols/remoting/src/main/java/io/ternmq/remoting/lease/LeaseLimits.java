package io.ternmq.remoting.lease;

import org.jspecify.annotations.Nullable;

/** The limits of POP requests: batch size, invisible time and long-poll time. */
final class LeaseLimits {
    /** Maximum messages per response. Larger requests are capped. */
    static final int COUNT_MAX = 256;
    /** Maximum bytes per response, unless the first message alone is larger. */
    static final int BYTES_MAX = 256 * 1024;
    /** Maximum long-poll time. */
    static final long WAIT_MS_MAX = 60_000;
    /** Minimum invisible time, which gives the client time to acknowledge. */
    static final long INVISIBLE_MS_MIN = 1_000;
    /** Maximum invisible time, unless the lease is renewed. */
    static final long INVISIBLE_MS_MAX = 12 * 3_600_000L;
    /** Maximum delay of a redelivery. */
    static final long RETRY_DELAY_MS_MAX = 365L * 24 * 3_600_000;
    /** Maximum messages per batch acknowledgement. */
    static final int ACKNOWLEDGED_COUNT_MAX = 8_192;

    private LeaseLimits() {}

    static int count(int requested) {
        return Math.max(1, Math.min(requested, COUNT_MAX));
    }

    /**
     * Returns the capped long-poll time. The request's born time is ignored, because it comes from the client's clock.
     */
    static long waitMs(long requestedMs) {
        return Math.max(0, Math.min(requestedMs, WAIT_MS_MAX));
    }

    /** Returns an error message if the invisible time is out of range, or else null. */
    static @Nullable String validate(long invisibleMs, long minMs, long maxMs) {
        return invisibleMs >= minMs && invisibleMs <= maxMs
                ? null
                : "invisibleTime: " + invisibleMs + " (expected: " + minMs + ".." + maxMs + " milliseconds)";
    }
}
