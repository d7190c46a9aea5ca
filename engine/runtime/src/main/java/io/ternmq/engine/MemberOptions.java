package io.ternmq.engine;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.StartAt;
import io.ternmq.admin.ConsumerReport;
import io.ternmq.protocol.receive.Ordering;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The subscription options of one group member.
 *
 * @param topics the filter for each subscribed topic
 * @param ordering which leased messages are delivered one at a time
 * @param lane the canary lane to consume
 * @param start the start position of a new group
 * @param settings what the consumer has chosen, in words for operators; names begin with {@link ConsumerReport#OWN}
 */
public record MemberOptions(
        String group,
        Mode mode,
        Map<String, Filter> topics,
        Ordering ordering,
        Optional<String> lane,
        StartAt start,
        Map<String, String> settings) {

    public MemberOptions {
        topics = Map.copyOf(topics);
        settings = Map.copyOf(settings);
    }

    public MemberOptions(
            String group,
            Mode mode,
            Map<String, Filter> topics,
            Ordering ordering,
            Optional<String> lane,
            StartAt start) {
        this(group, mode, topics, ordering, lane, start, Map.of());
    }

    /**
     * Rejects a joining member whose filter for a topic differs from that of another member. A message that one member
     * filters out counts as consumed for the whole group, so the other would never see it. Broadcast members and members
     * of different canary lanes are exempt, because they do not share their messages.
     *
     * @throws InvalidRequestException if the filters differ
     */
    public void requireSameFilters(MemberOptions other) {
        if (mode == Mode.BROADCAST || !lane.equals(other.lane)) {
            return;
        }
        topics.forEach((topic, filter) -> {
            Filter theirs = other.topics.getOrDefault(topic, filter);
            boolean isByTag = filter.kind() == Filter.Kind.TAG && theirs.kind() == Filter.Kind.TAG;
            if (isByTag
                    ? !Set.copyOf(FilterTags.of(filter)).equals(Set.copyOf(FilterTags.of(theirs)))
                    : !filter.equals(theirs)) {
                throw new InvalidRequestException(
                        "filter of topic '" + topic + "' in group '" + group + "': " + filter.expression()
                                + " (expected: " + theirs.expression()
                                + ", like the group's other consumers; use one group per filter, or one filter that matches both)");
            }
        });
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
