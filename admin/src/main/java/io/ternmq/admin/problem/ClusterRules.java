package io.ternmq.admin.problem;

import io.ternmq.admin.HealthProblem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the problems between the nodes of a cluster. */
public final class ClusterRules {
    /** A node that has not responded for longer than this is considered down rather than busy. */
    public static final long NODE_SILENT_MS_MAX = 10_000;

    /** The clock skew at which a cluster stops choosing a node as leader. */
    public static final long SKEW_MS_MAX = 1_000;

    private static final long LAG_ENTRIES_MAX = 1_000;

    /** A quiet cluster writes few entries, so a follower that is stuck may never lack many. */
    private static final long LAG_MS_MAX = 60_000;

    private ClusterRules() {}

    /**
     * What a node has reported about itself.
     *
     * @param zone empty if it has none; null if its version does not say
     * @param clockMinMs the lower bound of how far its clock is ahead of the asking node's
     * @param clockMaxMs the upper bound. The two differ by the duration of the request
     */
    public record NodeFacts(
            String address, String version, @Nullable String zone, long clockMinMs, long clockMaxMs) {
        boolean hasZone() {
            return zone != null && !zone.isEmpty();
        }
    }

    /** Judges a follower by what its leader knows. */
    public static Optional<HealthProblem> follower(
            String address, long silentMs, long lagEntries, long lagMs, long nowMs) {
        if (silentMs > NODE_SILENT_MS_MAX) {
            return Optional.of(down(address, silentMs, nowMs));
        }
        return lagEntries > LAG_ENTRIES_MAX || (lagEntries > 0 && lagMs > LAG_MS_MAX)
                ? Optional.of(ProblemKind.NODE_BEHIND.at(
                        address,
                        "cluster: the node " + address + " lags by " + lagEntries + " Raft entries and " + lagMs / 1_000
                                + " s"))
                : Optional.empty();
    }

    public static HealthProblem down(String address, long silentMs, long nowMs) {
        return ProblemKind.NODE_DOWN
                .at(address, "cluster: the node " + address + " has been unreachable for " + silentMs / 1_000 + " s")
                .withSince(Instant.ofEpochMilli(nowMs - silentMs));
    }

    /** @param prefix names the shard, if there are several */
    public static HealthProblem leaderless(String shard, String prefix) {
        return ProblemKind.NO_LEADER.at(
                shard, prefix + "no leader: this node is cut off, or the cluster has no quorum");
    }

    /** The milder form of {@link #leaderless}, for a node that has not had the time to find a leader. */
    public static HealthProblem starting(String shard, String prefix) {
        return new HealthProblem(
                ProblemKind.NO_LEADER.code(),
                HealthProblem.Level.WARNING,
                true,
                shard,
                "",
                Instant.EPOCH,
                prefix + "no leader yet: this node is starting",
                "this node cannot serve the shard yet",
                "wait until it is ready",
                null,
                null);
    }

    public static boolean isStarting(HealthProblem problem) {
        return ProblemKind.NO_LEADER.matches(problem) && problem.severity() != HealthProblem.Level.CRITICAL;
    }

    /**
     * @param nodes the nodes that have responded, and the asking node itself
     * @param replicas the addresses of each shard's replicas, by the shard's name
     */
    public static List<HealthProblem> check(Collection<NodeFacts> nodes, Map<String, List<String>> replicas) {
        List<HealthProblem> problems = new ArrayList<>(zones(nodes, replicas));
        Set<String> versions = new TreeSet<>();
        nodes.forEach(node -> versions.add(node.version()));
        if (versions.size() > 1) {
            problems.add(ProblemKind.MIXED_VERSIONS.at("", "the nodes run " + versions));
        }
        NodeFacts ahead = Collections.max(nodes, Comparator.comparingLong(NodeFacts::clockMinMs));
        NodeFacts behind = Collections.min(nodes, Comparator.comparingLong(NodeFacts::clockMaxMs));
        long skewMs = ahead.clockMinMs() - behind.clockMaxMs(); // what the network's latency cannot explain
        if (skewMs > SKEW_MS_MAX) {
            problems.add(ProblemKind.CLOCK_SKEW.at(
                    "", "the clock of " + ahead.address() + " is " + skewMs + " ms ahead of " + behind.address()));
        }
        return problems;
    }

    private static List<HealthProblem> zones(Collection<NodeFacts> nodes, Map<String, List<String>> replicas) {
        if (nodes.stream().noneMatch(NodeFacts::hasZone)) {
            return List.of();
        }
        List<HealthProblem> problems = new ArrayList<>();
        replicas.forEach((shard, addresses) -> {
            Map<String, Integer> counts = new TreeMap<>();
            nodes.stream()
                    .filter(node -> node.hasZone() && addresses.contains(node.address()))
                    .forEach(node -> counts.merge(node.zone(), 1, Integer::sum));
            counts.values().removeIf(count -> 2 * count < addresses.size());
            counts.forEach((zone, count) -> problems.add(ProblemKind.ZONE_RISK.at(
                    shard + " in " + zone,
                    shard + " loses its quorum with zone " + zone + ", which has " + count + " of its "
                            + addresses.size() + " replicas")));
        });
        nodes.stream()
                .filter(node -> "".equals(node.zone()))
                .forEach(node -> problems.add(ProblemKind.ZONE_RISK
                        .at(node.address(), "the node " + node.address() + " has no zone")
                        .withRemedy("set node.zone on every node")));
        return Collections.unmodifiableList(problems);
    }
}
