package io.ternmq.remoting.lease;

import io.ternmq.node.messaging.Receive;
import io.ternmq.protocol.remoting.RemotingFrame;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads a consumer's canary lane from a request field that only TernMQ's client sends. A member of a lane is
 * identified by its connection. The membership ends only through {@link io.ternmq.remoting.client.UnregisterHandler},
 * not when the connection is lost.
 */
public final class LaneFields {
    private static final String LANE = "lane";

    private LaneFields() {}

    /** Returns an error message if the request's lane is invalid, or else null. */
    public static @Nullable String validate(RemotingFrame request) {
        String lane = request.get(LANE);
        return lane == null || lane.length() <= Receive.LANE_CHARS_MAX
                ? null
                : LANE + ": " + lane.length() + " characters (expected: at most " + Receive.LANE_CHARS_MAX + ")";
    }

    /** Returns the request's canary lane, or an empty string for the base lane of ordinary consumers. */
    public static String lane(RemotingFrame request) {
        return Objects.requireNonNullElse(request.get(LANE), "");
    }
}
