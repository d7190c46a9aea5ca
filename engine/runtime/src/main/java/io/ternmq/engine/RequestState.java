package io.ternmq.engine;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Whether a caller is waiting for the response to a received message. */
public enum RequestState {
    NOT_A_REQUEST,
    /** The caller is waiting for a response or a failure. */
    PENDING,
    /**
     * The caller is waiting, but would mistake a failure reply for a normal response. Such a caller is a RocketMQ
     * client or an older version of TernMQ.
     */
    PENDING_SUCCESS_ONLY,
    /** The caller's timeout has passed. */
    EXPIRED;

    /**
     * Returns the state of a request from another process. The timeout counts from the send timestamp or the store
     * timestamp, whichever is later, so that one slow clock does not expire requests early.
     *
     * @param timeoutMs the caller's timeout as sent; a request without a valid timeout never expires
     * @param acceptsFailures whether the caller understands {@link Engine#replyFailure}
     */
    public static RequestState of(
            StoredMessage request, @Nullable String timeoutMs, boolean acceptsFailures, Instant now) {
        long startMs =
                Math.max(request.sentAt().toEpochMilli(), request.storedAt().toEpochMilli());
        if (now.toEpochMilli() - startMs > parse(timeoutMs)) {
            return EXPIRED;
        }
        return acceptsFailures ? PENDING : PENDING_SUCCESS_ONLY;
    }

    private static long parse(@Nullable String timeoutMs) {
        try {
            return timeoutMs == null ? Long.MAX_VALUE : Long.parseLong(timeoutMs);
        } catch (NumberFormatException invalid) {
            return Long.MAX_VALUE;
        }
    }
}
