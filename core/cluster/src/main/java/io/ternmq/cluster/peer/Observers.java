package io.ternmq.cluster.peer;

import io.ternmq.cluster.config.FollowerView;
import io.ternmq.cluster.config.NodeAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.concurrent.EpochClock;

/** Tracks observers: nodes without a replica, which continuously poll this node. Thread-safe. */
public final class Observers {
    /** An observer counts as unreachable after this long without a poll. Observers poll several times per second. */
    public static final long HEARTBEAT_TIMEOUT_MS = 10_000;

    private final EpochClock clock;
    private final Map<NodeAddress, Heartbeat> heartbeats = new ConcurrentHashMap<>();

    private record Heartbeat(long copiedBytes, long atMs) {}

    /**
     * An observer that has polled recently.
     *
     * @param node its address for this shard
     * @param copiedBytes bytes of the shard that it has copied so far; negative if it is not copying
     */
    public record Observer(NodeAddress node, long copiedBytes) {
        public boolean isCopying() {
            return copiedBytes >= 0;
        }
    }

    public Observers(EpochClock clock) {
        this.clock = clock;
    }

    void onHeartbeat(Observer observer) {
        heartbeats.put(observer.node(), new Heartbeat(observer.copiedBytes(), clock.time()));
    }

    /** Returns all reachable nodes: this one, its followers and the observers. */
    public List<NodeAddress> reachableNodes(NodeAddress own, List<FollowerView> followers) {
        List<NodeAddress> nodes = new ArrayList<>(List.of(own));
        followers.stream()
                .filter(follower -> follower.silentMs() < HEARTBEAT_TIMEOUT_MS)
                .forEach(follower -> nodes.add(follower.address()));
        active().forEach(observer -> nodes.add(observer.node()));
        return nodes.stream().distinct().toList();
    }

    /** Returns the observers that are still polling. */
    public List<Observer> active() {
        long oldestMs = clock.time() - HEARTBEAT_TIMEOUT_MS;
        heartbeats.values().removeIf(last -> last.atMs() < oldestMs);
        return heartbeats.entrySet().stream()
                .map(entry -> new Observer(entry.getKey(), entry.getValue().copiedBytes()))
                .toList();
    }
}
