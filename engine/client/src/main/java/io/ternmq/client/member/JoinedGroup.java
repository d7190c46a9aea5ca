package io.ternmq.client.member;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.engine.MemberOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A consumer group in which this client has members. Brokers see one member per client, so the local subscriptions are
 * merged. Thread-safe.
 */
final class JoinedGroup {

    private final String name;
    private final long sinceMs;
    private final List<Joined> joined = new CopyOnWriteArrayList<>();
    private volatile List<String> clients;
    private volatile Map<String, Map<String, Filter>> subscriptions = Map.of();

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
        joined.forEach(other -> member.options().requireSameFilters(other.options()));
        joined.add(member);
    }

    /** Removes a member and returns whether it was the last. */
    boolean removeLast(Joined member) {
        joined.remove(member);
        return joined.isEmpty();
    }

    /**
     * Returns the topics on which the departed member was the last local member in its canary lane. Empty if the member
     * had no lane.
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

    /** Returns the filters of each client by topic, as far as the broker reports them. */
    Map<String, Map<String, Filter>> subscriptions() {
        return subscriptions;
    }

    void clients(List<String> found) {
        clients(found, Map.of());
    }

    void clients(List<String> found, Map<String, Map<String, Filter>> filters) {
        if (!found.equals(clients) || !filters.equals(subscriptions)) {
            subscriptions = filters;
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
            // The filter outside canary lanes wins, because the broker compares it with those of other clients.
            member.options().topics().forEach(member.options().lane().isEmpty() ? topics::put : topics::putIfAbsent);
        }
        MemberOptions first = members.get(0).options();
        return Optional.of(new MemberOptions(
                name, first.mode(), topics, first.ordering(), first.lane(), first.start(), first.settings()));
    }
}
