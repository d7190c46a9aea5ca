package io.ternmq.remoting.lease;

import io.ternmq.node.messaging.Receive;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.Objects;

/**
 * Reads a consumer's canary lane from a request field that only TernMQ's client sends. A member of a lane is
 * identified by its connection. The membership ends only through {@link io.ternmq.remoting.client.UnregisterHandler},
 * not when the connection is lost.
 */
public final class LaneFields {
    private static final String LANE = "lane";

    private LaneFields() {}

    /** Returns the request's canary lane, or an empty string for regular consumers. */
    public static String lane(RemotingFrame request) {
        String lane = Objects.requireNonNullElse(request.get(LANE), "");
        if (lane.length() > Receive.LANE_CHARS_MAX) {
            throw new RejectedException(
                    ErrorCode.BAD_MESSAGE,
                    LANE + ": " + lane.length() + " characters (expected: at most " + Receive.LANE_CHARS_MAX + ")");
        }
        return lane;
    }
}
