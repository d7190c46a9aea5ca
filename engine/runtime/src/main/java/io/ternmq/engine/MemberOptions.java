package io.ternmq.engine;

import io.ternmq.Filter;
import io.ternmq.StartAt;
import java.util.Map;
import java.util.Optional;

/**
 * The subscription options of one group member.
 *
 * @param topics the filter for each subscribed topic
 * @param ordered whether messages of one ordering group are delivered one at a time
 * @param lane the canary lane to consume
 * @param start the start position of a new group
 */
public record MemberOptions(
        String group, Mode mode, Map<String, Filter> topics, boolean ordered, Optional<String> lane, StartAt start) {

    public MemberOptions {
        topics = Map.copyOf(topics);
    }

    /** How messages are distributed among the members of a group. */
    public enum Mode {
        /** Each message is leased to one member. */
        LEASED,
        /** Each partition is assigned to one member. */
        PARTITIONED,
        /** Every member receives every message. */
        BROADCAST
    }
}
