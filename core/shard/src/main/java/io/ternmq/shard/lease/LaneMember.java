package io.ternmq.shard.lease;

/**
 * Identifies a consumer and its canary lane.
 *
 * @param lane at most {@link #LANE_CHARS_MAX} characters; empty for a regular consumer. Regular consumers receive
 *     messages that have no lane, and messages whose lane has no consumers
 * @param name unique within the group; ignored for a regular consumer
 */
public record LaneMember(String lane, String name) {
    public static final LaneMember BASE = new LaneMember("", "");

    public static final int LANE_CHARS_MAX = 255;

    public LaneMember {
        if (lane.length() > LANE_CHARS_MAX) {
            throw new IllegalArgumentException(
                    "lane: " + lane.length() + " characters (expected: at most " + LANE_CHARS_MAX + ")");
        }
    }

    public boolean isBase() {
        return lane.isEmpty();
    }
}
