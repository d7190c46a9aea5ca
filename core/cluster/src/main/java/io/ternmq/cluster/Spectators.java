package io.ternmq.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.concurrent.EpochClock;

/** Tracks observers: nodes without a replica, which continuously poll this node. Thread-safe. */
final class Spectators {
    /** Observers poll several times per second. */
    static final long SILENT_MS_MAX = 10_000;

    private final EpochClock clock;
    private final Map<Address, Heard> heard = new ConcurrentHashMap<>();

    private record Heard(long copiedBytes, long atMs) {}

    /**
     * An observer that has polled recently.
     *
     * @param node its address for this shard
     * @param copiedBytes bytes of the shard that it has copied so far; negative if it is not copying
     */
    record Spectator(Address node, long copiedBytes) {
        boolean isCopying() {
            return copiedBytes >= 0;
        }
    }

    Spectators(EpochClock clock) {
        this.clock = clock;
    }

    void heard(Spectator spectator) {
        heard.put(spectator.node(), new Heard(spectator.copiedBytes(), clock.time()));
    }

    /** Returns all reachable nodes: this one, its followers and the observers. */
    List<Address> andThose(Address own, List<FollowerView> followers) {
        List<Address> nodes = new ArrayList<>(List.of(own));
        followers.stream()
                .filter(follower -> follower.silentMs() < SILENT_MS_MAX)
                .forEach(follower -> nodes.add(follower.address()));
        present().forEach(spectator -> nodes.add(spectator.node()));
        return nodes.stream().distinct().toList();
    }

    /** Returns the observers that are still polling. */
    List<Spectator> present() {
        long oldestMs = clock.time() - SILENT_MS_MAX;
        heard.values().removeIf(last -> last.atMs() < oldestMs);
        return heard.entrySet().stream()
                .map(entry -> new Spectator(entry.getKey(), entry.getValue().copiedBytes()))
                .toList();
    }
}
