package io.ternmq.client.wire;

import io.ternmq.protocol.remoting.WireLimits;

/**
 * The limits and timeouts of a connection.
 *
 * @param requestsMax the maximum number of requests in flight or queued; further requests are rejected as busy
 * @param requestBytesMax the maximum total size of those requests
 * @param frames the limits on inbound frames
 * @param backOffMsMin the reconnect delay after the first failure
 * @param backOffMsMax the maximum reconnect delay
 */
public record ConnectionLimits(
        int requestsMax,
        long requestBytesMax,
        WireLimits frames,
        int connectTimeoutMs,
        long backOffMsMin,
        long backOffMsMax) {

    /** A response may contain 32 messages of 4 MiB. */
    private static final int RESPONSE_BYTES_MAX = 136 * 1024 * 1024;

    private static final int HEADER_BYTES_MAX = 1024 * 1024;
    private static final int FIELDS_MAX = 256;

    public static final ConnectionLimits DEFAULT = new ConnectionLimits(
            32_768,
            64L * 1024 * 1024,
            new WireLimits(RESPONSE_BYTES_MAX, HEADER_BYTES_MAX, FIELDS_MAX),
            3_000,
            100,
            1_000);

    public ConnectionLimits {
        check("requestsMax", requestsMax);
        check("requestBytesMax", requestBytesMax);
        check("connectTimeoutMs", connectTimeoutMs);
        check("backOffMsMin", backOffMsMin);
        if (backOffMsMax < backOffMsMin) {
            throw new IllegalArgumentException(
                    "backOffMsMax: " + backOffMsMax + " (expected: at least " + backOffMsMin + ")");
        }
    }

    private static void check(String name, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: 1 or more)");
        }
    }
}
