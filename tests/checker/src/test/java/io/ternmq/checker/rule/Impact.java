package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;
import static java.util.stream.Collectors.toSet;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the faults did to one shard and to some other machines in one period. Every exception that a rule makes for a
 * fault asks this class, so that a fault elsewhere excuses nothing.
 */
final class Impact {
    /** Exits and votes are found by polling, and a leader stops serving before its successor stands for election. */
    private static final long MARGIN_MICROS = SECOND_MICROS;

    /** Followers wait up to 2 s for a silent leader, and as long again if their first attempt finds no majority. */
    private static final long SILENCE_MICROS = 4 * SECOND_MICROS;

    /** With three replicas, so many followers take the quorum with them. */
    private static final int FOLLOWERS_OF_QUORUM = 2;

    private final History history;
    private final int shard;
    private final long fromMicros;
    private final long toMicros;

    /** @param shard may be {@link Operation#ANY_SHARD} */
    Impact(History history, int shard, long fromMicros, long toMicros) {
        this.history = history;
        this.shard = shard;
        this.fromMicros = fromMicros - MARGIN_MICROS;
        this.toMicros = toMicros + MARGIN_MICROS;
    }

    static boolean isInDatabase(History history) {
        return !history.all(Type.DATABASE).isEmpty();
    }

    private Stream<Operation> ofShard(Type type) {
        return history.stream(type).filter(event -> event.overlaps(fromMicros, toMicros) && concernsShard(event));
    }

    private boolean concernsShard(Operation event) {
        return shard == Operation.ANY_SHARD || event.value() == Operation.ANY_SHARD || event.value() == shard;
    }

    Set<String> leaders() {
        return ofShard(Type.LEADER).map(Operation::actor).collect(toSet());
    }

    private Stream<Operation> ofLeaders(Type type) {
        Set<String> leaders = leaders();
        return history.stream(type)
                .filter(event -> event.overlaps(fromMicros, toMicros) && leaders.contains(event.actor()));
    }

    boolean hasElection() {
        return ofShard(Type.ELECTION).findAny().isPresent();
    }

    /**
     * A busy machine can starve a leader, which then notices an election late. That began before the election, since
     * the followers wait for it. A leader that is late although it could run has stalled itself, which excuses nothing.
     */
    private boolean hasStarvedLeader() {
        return history.stream(Type.STALE_LEADER)
                .filter(Impact::isStarved)
                .filter(stale -> stale.startMicros() + Recovery.LIMIT_MICROS >= fromMicros)
                .anyMatch(stale -> concernsShard(stale) && stale.overlaps(fromMicros, toMicros + SILENCE_MICROS));
    }

    private static boolean isStarved(Operation stale) {
        long lateMicros = stale.endMicros() - stale.startMicros();
        return lateMicros > MARGIN_MICROS && stale.offset() >= lateMicros / 2;
    }

    /** Returns whether the shard's leader stopped or changed, and so lost what it had only in memory. */
    boolean hasNewLeader() {
        return hasElection() || ofLeaders(Type.DOWNTIME).findAny().isPresent();
    }

    /** Returns the periods in which a leader's clock was wrong. */
    Stream<Operation> clockJumps() {
        return ofLeaders(Type.CLOCK_JUMP);
    }

    /** Returns how far the shard's time may have skipped ahead, when a clock jumped or was corrected. */
    long skippedMicros() {
        return clockJumps()
                .mapToLong(jump -> Math.abs(jump.value()) * SECOND_MICROS)
                .sum();
    }

    /** Returns whether the shard had an election, or a fault hit its leader, its quorum, a client or their links. */
    boolean isImpaired(String... clients) {
        return isImpaired(Type.RECOVERY, List.of(clients));
    }

    private boolean isImpaired(Type end, List<String> others) {
        Set<String> leaders = leaders();
        Set<String> involved = new HashSet<>(leaders);
        involved.addAll(others);
        List<List<String>> outages = outages(end).toList();
        long followers = outages.stream()
                .filter(machines -> machines.size() == 1 || machines.stream().anyMatch(leaders::contains))
                .flatMap(List::stream)
                .filter(machine -> isNode(machine) && !leaders.contains(machine))
                .distinct()
                .count();
        return followers >= FOLLOWERS_OF_QUORUM
                || outages.stream().anyMatch(involved::containsAll)
                || hasElection()
                || hasStarvedLeader();
    }

    /** Returns whether a fault may have kept the shard's changes from the node. */
    boolean mayLag(String node) {
        return isImpaired(Type.IN_SYNC, List.of(node));
    }

    /** Like {@link #isImpaired}, for a request that any node may have forwarded. */
    boolean isAnyRouteImpaired(String client) {
        return isImpaired(client)
                || outages(Type.RECOVERY)
                        .anyMatch(machines ->
                                machines.stream().allMatch(machine -> isNode(machine) || machine.equals(client)));
    }

    /** Returns whether a node stopped, which at once fails the requests that it was forwarding. */
    boolean hasClosedConnections() {
        return history.stream(Type.DOWNTIME)
                .anyMatch(stop ->
                        isNode(stop.actor()) && stop.startMicros() >= fromMicros && stop.startMicros() <= toMicros);
    }

    private static boolean isNode(String machine) {
        return machine.startsWith("node");
    }

    /** Returns the machine of each outage, or the two ends of its link. Its effects last until the next such event. */
    private Stream<List<String>> outages(Type end) {
        return history.stream(Type.DOWNTIME, Type.OUTAGE)
                .filter(outage -> outage.overlaps(fromMicros - Recovery.LIMIT_MICROS, toMicros))
                .filter(outage -> history.stream(end)
                        .noneMatch(event -> event.isOk() && outage.precedes(event) && event.endMicros() < fromMicros))
                .map(outage ->
                        outage.key().isEmpty() ? List.of(outage.actor()) : List.of(outage.actor(), outage.key()));
    }
}
