package io.ternmq.grpc.receive;

import apache.rocketmq.v2.Code;
import io.ternmq.grpc.call.CallRejectedException;

/** The limits of receive requests: batch size, invisible time and long-poll time. */
public final class ReceiveLimits {
    /** Maximum messages per response. Larger requests are capped. */
    public static final int COUNT_MAX = 256;
    /** Maximum stored bytes per response, unless the first message alone is larger. */
    public static final int BYTES_MAX = 256 * 1024;
    /** Maximum decompressed bytes per response, unless the first message alone is larger. */
    static final int DECOMPRESSED_BYTES_MAX = 2 * BYTES_MAX;
    /** Maximum compressed bytes that an event loop decompresses per response. More is left to a reader thread. */
    static final int EVENT_LOOP_DECOMPRESS_BYTES_MAX = 16 * 1024;
    /** Maximum long-poll time. */
    static final long WAIT_MS_MAX = 60_000;
    /** A long poll ends this long before the call's deadline. */
    static final long DEADLINE_MARGIN_MS = 200;
    /**
     * The deadline margin for a request without a long-poll timeout: half the official clients' request timeout, as in
     * RocketMQ's proxy.
     */
    static final long DEFAULT_WAIT_DEADLINE_MARGIN_MS = 1_500;
    /** Minimum invisible time, as in RocketMQ's proxy. Gives the client time to acknowledge. */
    static final long INVISIBLE_MS_MIN = 10_000;
    /** Maximum invisible time, unless the lease is renewed. */
    static final long INVISIBLE_MS_MAX = 12 * 3_600_000L;
    /**
     * The invisible time of auto-renewed leases. If the client crashes, its messages are redelivered within this time.
     */
    static final long RENEWED_MS = 30_000;
    /** Maximum messages per acknowledgement request. */
    static final int ACKNOWLEDGED_COUNT_MAX = 1_024;
    /**
     * Maximum length of the attempt id, which identifies a request's messages for a while so that a retry gets the
     * same ones.
     */
    static final int ATTEMPT_ID_CHARS_MAX = 256;

    private ReceiveLimits() {}

    /**
     * Validates an invisible time.
     *
     * @throws CallRejectedException if it is out of range
     */
    static long invisible(long ms, long minMs) {
        if (ms < minMs) {
            throw new CallRejectedException(
                    Code.ILLEGAL_INVISIBLE_TIME, "the invisibleTime is too small. min is " + minMs);
        }
        if (ms > INVISIBLE_MS_MAX) {
            throw new CallRejectedException(
                    Code.ILLEGAL_INVISIBLE_TIME, "the invisibleTime is too large. max is " + INVISIBLE_MS_MAX);
        }
        return ms;
    }

    /**
     * Returns the effective long-poll time.
     *
     * @param requestedMs the requested time
     * @param remainingMs the time until the call's deadline
     * @throws CallRejectedException if the deadline is too close for a response
     */
    public static long wait(long requestedMs, long remainingMs) {
        if (remainingMs <= DEADLINE_MARGIN_MS) {
            throw new CallRejectedException(
                    Code.ILLEGAL_POLLING_TIME,
                    "The deadline time remaining is not enough for polling, please check network condition");
        }
        return Math.max(0, Math.min(Math.min(requestedMs, WAIT_MS_MAX), remainingMs - DEADLINE_MARGIN_MS));
    }
}
