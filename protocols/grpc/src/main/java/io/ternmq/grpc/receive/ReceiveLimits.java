package io.ternmq.grpc.receive;

import apache.rocketmq.v2.Code;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.node.messaging.Receive;

/** Limits for receive requests, in addition to the limits that the broker's gRPC profile enforces. */
public final class ReceiveLimits {

    /** Maximum decompressed bytes per response, unless the first message alone is larger. */
    static final int DECOMPRESSED_BYTES_MAX = 512 * 1024;
    /**
     * Maximum compressed bytes that an event loop decompresses per response. Larger responses are built on a reader
     * thread.
     */
    static final int EVENT_LOOP_DECOMPRESS_BYTES_MAX = 16 * 1024;

    /** A long poll ends this long before the call's deadline. */
    static final long DEADLINE_MARGIN_MS = 200;
    /**
     * If a request has no long-poll timeout, its long poll ends this long before the call's deadline. This is half of
     * the official clients' request timeout, as in RocketMQ's proxy.
     */
    static final long DEFAULT_WAIT_DEADLINE_MARGIN_MS = 1_500;
    /** Minimum invisible time, as in RocketMQ's proxy. Gives the client time to acknowledge. */
    static final long INVISIBLE_MS_MIN = 10_000;

    /**
     * The invisible time of auto-renewed leases. If the client crashes, its messages are redelivered within this time.
     */
    static final long RENEWED_MS = 30_000;

    static final int ACKNOWLEDGED_COUNT_MAX = 1_024;
    /**
     * Maximum length of a request's attempt id. The server remembers for a while which messages it delivered for that
     * id, so that a retried request gets the same messages.
     */
    static final int ATTEMPT_ID_CHARS_MAX = 256;

    private ReceiveLimits() {}

    /** @throws CallRejectedException if the invisible time is out of range */
    static long invisible(long ms, long minMs) {
        if (ms < minMs) {
            throw new CallRejectedException(
                    Code.ILLEGAL_INVISIBLE_TIME, "the invisibleTime is too small. min is " + minMs);
        }
        if (ms > Receive.LEASE_MS_MAX) {
            throw new CallRejectedException(
                    Code.ILLEGAL_INVISIBLE_TIME, "the invisibleTime is too large. max is " + Receive.LEASE_MS_MAX);
        }
        return ms;
    }

    /**
     * Returns the effective long-poll time.
     *
     * @param remainingMs the time until the call's deadline
     * @throws CallRejectedException if the deadline is too close for a response
     */
    public static long wait(long requestedMs, long remainingMs) {
        if (remainingMs <= DEADLINE_MARGIN_MS) {
            throw new CallRejectedException(
                    Code.ILLEGAL_POLLING_TIME,
                    "The deadline time remaining is not enough for polling, please check network condition");
        }
        return Math.min(requestedMs, remainingMs - DEADLINE_MARGIN_MS);
    }
}
