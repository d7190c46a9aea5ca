package io.ternmq.client.member;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.engine.MemberOptions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * A consumer group in which this client has members. Brokers see one member per client, so the local subscriptions are
 * merged. Thread-safe.
 */
final class JoinedGroup {

    private final String name;
    private final long sinceMs;
    private final List<Joined> joined = new CopyOnWriteArrayList<>();
    private volatile List<String> clients;

    record Joined(MemberOptions options, Runnable events) {}

    JoinedGroup(String name, String clientId, long sinceMs) {
        this.name = name;
        this.sinceMs = sinceMs;
        this.clients = List.of(clientId);
    }

    String name() {
        return name;
    }

    /** Returns when the first local member joined. */
    long sinceMs() {
        return sinceMs;
    }

    /** @throws InvalidRequestException if the member's filter conflicts with that of another local member */
    void add(Joined member) {
        joined.forEach(other -> requireSameFilters(member.options(), other.options()));
        joined.add(member);
    }

    /**
     * Rejects different filters on the same topic. A message that one member filters out counts as consumed for the
     * whole group, so a member with another filter would never see it. Members of different canary lanes are exempt,
     * because they receive different messages anyway.
     */
    private static void requireSameFilters(MemberOptions mine, MemberOptions others) {
        if (mine.mode() == MemberOptions.Mode.BROADCAST || !mine.lane().equals(others.lane())) {
            return;
        }
        mine.topics().forEach((topic, filter) -> {
            Filter other = others.topics().get(topic);
            if (other != null && !isSame(filter, other)) {
                throw new InvalidRequestException("filter of topic '" + topic + "' in group '" + mine.group() + "': "
                        + filter.expression() + " (expected: " + other.expression()
                        + ", like the group's other consumers; use one group per filter, or one filter that matches"
                        + " both)");
            }
        });
    }

    private static boolean isSame(Filter one, Filter other) {
        boolean isByTag = one.kind() == Filter.Kind.TAG && other.kind() == Filter.Kind.TAG;
        return one.equals(other) || (isByTag && tags(one).equals(tags(other)));
    }

    private static Set<String> tags(Filter filter) {
        return Arrays.stream(filter.expression().split("\\|\\|", -1))
                .map(String::trim)
                .collect(Collectors.toSet());
    }

    /** Removes a member and returns whether it was the last. */
    boolean removeLast(Joined member) {
        joined.remove(member);
        return joined.isEmpty();
    }

    /**
     * Returns the topics of the departed member that no remaining local member of the same canary lane subscribes to.
     * Empty if the departed member had no lane.
     */
    Set<String> lastInLane(Joined left) {
        Optional<String> lane = left.options().lane();
        Set<String> topics = new TreeSet<>();
        if (lane.isPresent()) {
            topics.addAll(left.options().topics().keySet());
            joined.stream()
                    .map(Joined::options)
                    .filter(other -> other.lane().equals(lane))
                    .forEach(other -> topics.removeAll(other.topics().keySet()));
        }
        return topics;
    }

    /** Returns the client ids of the group, sorted. */
    List<String> clients() {
        return clients;
    }

    void clients(List<String> found) {
        if (!found.equals(clients)) {
            clients = found;
            joined.forEach(member -> member.events().run());
        }
    }

    /** Returns the merged subscription; empty if the last member has just left. */
    Optional<MemberOptions> mergedOptions() {
        List<Joined> members = List.copyOf(joined);
        if (members.isEmpty()) {
            return Optional.empty();
        }
        Map<String, Filter> topics = new TreeMap<>();
        for (Joined member : members) {
            topics.putAll(member.options().topics());
        }
        MemberOptions first = members.get(0).options();
        return Optional.of(new MemberOptions(name, first.mode(), topics, first.ordered(), first.lane(), first.start()));
    }
}
