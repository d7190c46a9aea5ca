package io.ternmq.remoting.lease;

import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;

/**
 * Limits for POP requests; a request outside them is rejected. Other limits only cap a requested value, and those are
 * in the broker's remoting profile.
 */
final class LeaseLimits {

    /** Minimum invisible time, which gives the client time to acknowledge. */
    static final long INVISIBLE_MS_MIN = 1_000;

    static final long RETRY_DELAY_MS_MAX = 365L * 24 * 3_600_000;
    static final int ACKNOWLEDGED_COUNT_MAX = 8_192;

    private LeaseLimits() {}

    /** Returns the request's invisible time, and rejects one that is out of range. */
    static long invisibleMs(RemotingFrame request, long minMs, long maxMs) {
        long ms = request.getLong("invisibleTime");
        if (ms < minMs || ms > maxMs) {
            throw new RejectedException(
                    ErrorCode.BAD_MESSAGE,
                    "invisibleTime: " + ms + " (expected: " + minMs + ".." + maxMs + " milliseconds)");
        }
        return ms;
    }
}
