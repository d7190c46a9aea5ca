package io.ternmq.server;

import static org.awaitility.Awaitility.await;

import io.ternmq.node.ShardHandle;
import io.ternmq.node.discovery.ListenerDirectory;
import java.time.Duration;
import java.util.Collection;

/** Waits for clusters whose nodes run in this process. */
public final class Clusters {
    private Clusters() {}

    /**
     * Waits until every node is ready and reaches the leader of each shard. A node's start waits only five seconds for
     * that. Standalone servers need no wait.
     */
    public static void awaitLeaders(Collection<? extends AutoCloseable> servers) {
        await("a leader for each shard")
                .atMost(Duration.ofMinutes(3))
                .until(() -> servers.stream()
                        .allMatch(server -> !(server instanceof ClusteredServer node) || hasLeaders(node)));
    }

    public static boolean leadsFirstShard(ClusteredServer node) {
        return node.node().router().metadata().local() != null;
    }

    private static boolean hasLeaders(ClusteredServer node) {
        return node.isReady()
                && node.node().router().shards().stream()
                        .noneMatch(shard -> shard.state() == ShardHandle.State.LEADERLESS
                                || (node.kafkaPort() != 0
                                        && node.listeners().leader(shard.number()) == ListenerDirectory.NO_LEADER));
    }
}
