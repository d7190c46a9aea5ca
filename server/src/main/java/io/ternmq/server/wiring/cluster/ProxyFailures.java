package io.ternmq.server.wiring.cluster;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.cluster.proxy.LeaderProxy;
import io.ternmq.cluster.proxy.LeaderProxy.ServingNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a follower cannot pass its clients on to a leader that is otherwise healthy. Replication uses another
 * port, so a firewall can cause this without any election. Thread-safe.
 */
final class ProxyFailures implements LeaderProxy.ConnectListener {
    /** Longer than a dead leader takes to be replaced. */
    private static final long FAILING_NS_MIN = TimeUnit.SECONDS.toNanos(10);

    /** Only clients make the proxy connect, so without them nothing shows whether the failure lasts. */
    private static final long REMEMBERED_NS = TimeUnit.MINUTES.toNanos(1);

    private final List<Integer> ownPorts;
    private final NanoClock clock;
    private final Map<Integer, Failure> byPortIndex = new ConcurrentHashMap<>();

    private record Failure(ServingNode leader, String cause, long firstNs, long lastNs) {}

    ProxyFailures(List<Integer> ownPorts, NanoClock clock) {
        this.ownPorts = ownPorts;
        this.clock = clock;
    }

    @Override
    public void onConnected(int portIndex) {
        byPortIndex.remove(portIndex);
    }

    @Override
    public void onFailed(ServingNode leader, int portIndex, String cause) {
        long nowNs = clock.nanoTime();
        byPortIndex.compute(portIndex, (index, before) -> {
            long firstNs = before != null && before.leader.equals(leader) && nowNs - before.lastNs < REMEMBERED_NS
                    ? before.firstNs
                    : nowNs;
            return new Failure(leader, cause, firstNs, nowNs);
        });
    }

    /** @param leader the node to which clients are passed on now; null if there is none */
    List<HealthProblem> problems(@Nullable ServingNode leader) {
        long nowNs = clock.nanoTime();
        return byPortIndex.entrySet().stream()
                .filter(each -> each.getValue().leader.equals(leader)
                        && each.getValue().lastNs - each.getValue().firstNs >= FAILING_NS_MIN
                        && nowNs - each.getValue().lastNs < REMEMBERED_NS)
                .map(each -> ProblemKind.PROXY_FAILING.at(
                        "port " + ownPorts.get(each.getKey()),
                        "the clients of port " + ownPorts.get(each.getKey()) + " cannot be passed on to the leader "
                                + each.getValue().leader.host() + ": " + each.getValue().cause))
                .toList();
    }
}
