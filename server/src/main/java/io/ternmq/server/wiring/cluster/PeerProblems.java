package io.ternmq.server.wiring.cluster;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.Merges;
import io.ternmq.admin.problem.ClusterRules;
import io.ternmq.admin.problem.ClusterRules.NodeFacts;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.admin.problem.ProblemList;
import io.ternmq.cluster.ClusterNode;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.admin.local.OtherNodes;
import io.ternmq.protocol.limit.ProblemLog;
import io.ternmq.server.settings.Version;
import io.ternmq.server.wiring.NodeRuntime;
import io.ternmq.server.wiring.cluster.PeerInspection.ProblemReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other nodes for their problems, directly and not through a leader, and compares their clocks, versions and
 * zones. Thread-safe.
 */
public final class PeerProblems implements OtherNodes {
    private static final long RESPONSE_MS_MAX = 3_000;

    /** Each request opens a connection, so frequent health checks share one response for this long. */
    private static final long CACHE_MS = 1_000;

    /** Longer than the pause between two periodic requests. */
    private static final long FAILURE_GAP_MS_MAX = 25_000;

    private final NodeRuntime runtime;
    private final NodeAddress own;
    private final String zone;
    private final List<NodeShard> shards;
    private final Map<NodeAddress, Peer> peers = new HashMap<>();

    /** What only a comparison of the nodes shows. Each node finds this for itself, so it is not passed on. */
    private final ProblemList between;

    private final Executor threads = work -> {
        var thread = new Thread(work, "tern-peer-problems");
        thread.setDaemon(true);
        thread.start();
    };

    /** @param shards this node's shards, indexed by shard number; grows during startup */
    public PeerProblems(NodeRuntime runtime, NodeAddress own, String zone, List<NodeShard> shards) {
        this.runtime = runtime;
        this.own = own;
        this.zone = zone;
        this.shards = shards;
        this.between = new ProblemList(runtime.clock()::time, new ProblemLog());
    }

    @Override
    public String ownAddress() {
        return own.toString();
    }

    @Override
    public boolean hasOpenProblems() {
        return between.current().stream()
                .anyMatch(problem -> problem.degrades() || ProblemKind.MIXED_VERSIONS.matches(problem));
    }

    @Override
    public boolean isOpening(int shard) {
        return shard >= shards.size() || shards.get(shard).node() == null;
    }

    private static List<Response> responsesOf(List<Peer> asked) {
        CompletableFuture.allOf(asked.stream().map(Peer::refresh).toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, RESPONSE_MS_MAX, TimeUnit.MILLISECONDS)
                .join();
        return asked.stream().flatMap(Peer::recentResponse).toList();
    }

    @Override
    public Gathered gather(List<HealthProblem> ownProblems) {
        List<Peer> all = currentPeers();
        List<Response> responses = responsesOf(all);
        List<ProblemReport> reports = responses.stream().map(Response::report).toList();
        List<HealthProblem> conditions =
                reports.stream().flatMap(report -> report.conditions().stream()).toList();

        List<NodeFacts> facts = new ArrayList<>(List.of(new NodeFacts(ownAddress(), Version.current(), zone, 0, 0)));
        responses.forEach(response -> facts.add(response.facts()));
        List<HealthProblem> found = new ArrayList<>(ClusterRules.check(facts, replicas()));
        found.addAll(unreportedFailures(all, Merges.concat(ownProblems, conditions)));
        between.report("nodes", found);
        return new Gathered(
                Merges.concat(conditions, between.current()),
                reports.stream().flatMap(report -> report.sampled().stream()).toList());
    }

    /** A leader reports its silent followers. Without one, or if only this node is cut off, this node has to. */
    private List<HealthProblem> unreportedFailures(List<Peer> all, List<HealthProblem> reported) {
        Set<String> down = reported.stream()
                .filter(ProblemKind.NODE_DOWN::matches)
                .map(HealthProblem::subject)
                .collect(Collectors.toSet());
        return all.stream()
                .filter(peer -> !down.contains(peer.address.toString()))
                .filter(peer -> peer.failingMs() > ClusterRules.NODE_SILENT_MS_MAX)
                .map(peer -> ClusterRules.down(
                        peer.address.toString(),
                        peer.failingMs(),
                        runtime.clock().time()))
                .toList();
    }

    private synchronized List<Peer> currentPeers() {
        ClusterNode first = shards.isEmpty() ? null : shards.get(0).node();
        // A node without any replica is a member of no shard. Only the leader, which it polls, knows it.
        Set<NodeAddress> addresses = Stream.concat(
                        shards.stream().flatMap(shard -> shard.members().stream()),
                        first == null ? Stream.empty() : first.reachableNodes().stream())
                .filter(address -> !address.equals(own))
                .collect(Collectors.toSet());
        peers.keySet().retainAll(addresses);
        return addresses.stream()
                .map(address -> peers.computeIfAbsent(address, Peer::new))
                .toList();
    }

    private Map<String, List<String>> replicas() {
        Map<String, List<String>> byShard = new TreeMap<>();
        for (ShardHandle shard : runtime.node().router().shards()) {
            if (shard.number() < shards.size()) {
                byShard.put(
                        shard.brokerName(),
                        shards.get(shard.number()).members().stream()
                                .map(NodeAddress::toString)
                                .toList());
            }
        }
        return byShard;
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(runtime.nanoClock().nanoTime());
    }

    private record Response(NodeFacts facts, ProblemReport report) {
        Response outdated() {
            List<HealthProblem> lasting = report.conditions().stream()
                    .filter(problem -> !ClusterRules.isStarting(problem))
                    .toList();
            return new Response(
                    facts, new ProblemReport(report.version(), report.zone(), report.timeMs(), lasting, List.of()));
        }
    }

    private final class Peer {
        private final NodeAddress address;
        private CompletableFuture<Void> request = CompletableFuture.completedFuture(null);
        private @Nullable Response response;
        private boolean isFailing;
        private long failingSinceMs;
        private long lastFailureMs;
        private long respondedMs;

        Peer(NodeAddress address) {
            this.address = address;
        }

        /** Starts a request if one is due. A node that has failed to respond is not waited for again. */
        synchronized CompletableFuture<Void> refresh() {
            boolean isCached = response != null && nowMs() - respondedMs < CACHE_MS;
            if (request.isDone() && !isCached) {
                request = CompletableFuture.runAsync(this::ask, threads);
            }
            // A node that has just returned responds at once, and must not be reported as down for another round.
            return isFailing ? request.copy().completeOnTimeout(null, CACHE_MS / 2, TimeUnit.MILLISECONDS) : request;
        }

        private void ask() {
            long startMs = nowMs();
            long sentMs = runtime.clock().time();
            try {
                ProblemReport report = PeerInspection.problems(shards.get(0).startedNode(), address, RESPONSE_MS_MAX);
                onResponse(new Response(facts(report, sentMs), report));
            } catch (IOException | RuntimeException unreachable) {
                onFailure(startMs);
            }
        }

        private NodeFacts facts(ProblemReport report, long sentMs) {
            return new NodeFacts(
                    address.toString(),
                    report.version(),
                    report.zone(),
                    report.timeMs() - runtime.clock().time(),
                    report.timeMs() - sentMs);
        }

        private synchronized void onResponse(Response received) {
            response = received;
            respondedMs = nowMs();
            isFailing = false;
        }

        /** Two failures that are far apart do not show that the node was down between them. */
        private synchronized void onFailure(long startMs) {
            if (!isFailing || startMs - lastFailureMs > FAILURE_GAP_MS_MAX) {
                failingSinceMs = startMs;
            }
            isFailing = true;
            lastFailureMs = nowMs();
        }

        synchronized long failingMs() {
            return isFailing ? lastFailureMs - failingSinceMs : 0;
        }

        /**
         * One lost response does not end the node's conditions. Its samples are left out at once, because its shards get
         * new leaders, to whose counts they would be added. So is its start, which would hide that it is down.
         */
        synchronized Stream<Response> recentResponse() {
            return Stream.ofNullable(nowMs() - respondedMs <= FAILURE_GAP_MS_MAX ? response : null)
                    .map(recent -> isFailing ? recent.outdated() : recent);
        }
    }
}
