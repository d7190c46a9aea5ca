package io.ternmq.remoting.lease;

import io.ternmq.node.messaging.Receive;
import io.ternmq.protocol.remoting.RemotingFrame;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads a consumer's lane from a request field that only TernMQ's client sends. A lane member is identified by its
 * connection. {@link io.ternmq.remoting.client.UnregisterHandler} ends the membership; a lost connection does not.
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

    /** Returns the request's lane; empty for the base lane. */
    public static String lane(RemotingFrame request) {
        return Objects.requireNonNullElse(request.get(LANE), "");
    }
}
