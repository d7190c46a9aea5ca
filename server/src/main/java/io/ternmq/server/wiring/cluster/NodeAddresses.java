package io.ternmq.server.wiring.cluster;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.cluster.membership.AddressChange;
import io.ternmq.log.CommitLog;
import io.ternmq.log.DataFormat;
import io.ternmq.log.storage.DirectoryOwner;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.server.settings.DataDirectory;
import io.ternmq.server.settings.StoredNode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.CloseHelper;

/**
 * The addresses in a stopped node's data directory, after {@link #change}.
 *
 * @param nodes this node and all that have a replica
 * @param unknown the old addresses that were ignored, because this node knows neither them nor their replacements
 */
public record NodeAddresses(NodeAddress own, List<NodeAddress> nodes, List<NodeAddress> unknown) {
    /**
     * Gives nodes new addresses in all shards. If an earlier change was interrupted, only completes that one.
     *
     * @param moves the new broker address by the old one
     * @throws IOException if the directory is not that of a stopped node
     * @throws IllegalArgumentException if no move concerns a known node, or two nodes would share an address
     */
    public static NodeAddresses change(Path data, Map<NodeAddress, NodeAddress> moves) throws IOException {
        List<Path> shards = DataDirectory.shards(data);
        var change = new AddressChange(
                data, shards.stream().map(DataDirectory::cluster).toList());
        List<Closeable> locks = new ArrayList<>();
        try {
            for (Path shard : shards) {
                if (Files.exists(DataDirectory.shard(shard))) {
                    locks.add(DiskDirectory.open(DataDirectory.shard(shard)).lock(CommitLog.LOCK));
                }
            }
            if (!change.isUnfinished()) {
                DataFormat.check(data);
                change.begin(pending(read(data), moves));
            }
            change.finish();
            DirectoryOwner.of(data).takeAll();
        } finally {
            CloseHelper.closeAll(locks);
        }
        StoredNode changed = read(data);
        List<NodeAddress> nodes = changed.nodes();
        return new NodeAddresses(
                changed.address(),
                nodes,
                moves.keySet().stream()
                        .filter(old -> !nodes.contains(moves.get(old)))
                        .toList());
    }

    private static StoredNode read(Path data) throws IOException {
        StoredNode stored = StoredNode.read(data);
        if (stored == null) {
            throw new IOException(data + ": not a cluster node (expected: the data directory of a cluster node)");
        }
        return stored;
    }

    /** Returns the moves that the directory still needs. */
    private static Map<NodeAddress, NodeAddress> pending(StoredNode stored, Map<NodeAddress, NodeAddress> moves) {
        List<NodeAddress> nodes = stored.nodes();
        if (nodes.containsAll(moves.values()) && !nodes.containsAll(moves.keySet())) {
            requireVacated(nodes, moves);
            return Map.of(); // the command is repeated
        }
        Map<NodeAddress, NodeAddress> pending = new HashMap<>(moves);
        pending.keySet().retainAll(nodes);
        if (pending.isEmpty() && nodes.stream().noneMatch(moves::containsValue)) {
            throw new IllegalArgumentException(
                    "old addresses: " + moves.keySet() + " (expected: nodes of this cluster, which are " + nodes + ")");
        }
        Set<NodeAddress> after = new HashSet<>();
        for (NodeAddress node : nodes) {
            NodeAddress next = pending.getOrDefault(node, node);
            // Throws if a port of the last shard is out of range.
            var _ = ShardSpec.address(next, stored.shardCount() - 1).peerAddress();
            if (!after.add(next)) {
                throw sharedAddress(next);
            }
        }
        return Collections.unmodifiableMap(pending);
    }

    /** After the change, no node is left at an old address, unless another one has moved there. */
    private static void requireVacated(List<NodeAddress> nodes, Map<NodeAddress, NodeAddress> moves) {
        moves.forEach((old, next) -> {
            if (nodes.contains(old) && !moves.containsValue(old)) {
                throw sharedAddress(next);
            }
        });
    }

    private static IllegalArgumentException sharedAddress(NodeAddress address) {
        return new IllegalArgumentException("new address: " + address + " (expected: one that no other node has)");
    }
}
