package io.ternmq.remoting.lease;

import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.connection.RemotingConnection;
import io.ternmq.shard.lease.LaneMember;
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
        return lane == null || lane.length() <= LaneMember.LANE_CHARS_MAX
                ? null
                : LANE + ": " + lane.length() + " characters (expected: at most " + LaneMember.LANE_CHARS_MAX + ")";
    }

    /**
     * Returns the sender as a member of the request's lane, or of the base lane if none is given. Validate with
     * {@link #validate} first.
     */
    public static LaneMember member(RemotingFrame request, RemotingConnection connection) {
        String lane = request.get(LANE);
        return lane == null || lane.isEmpty() ? LaneMember.BASE : new LaneMember(lane, connection.remoteAddress());
    }
}
