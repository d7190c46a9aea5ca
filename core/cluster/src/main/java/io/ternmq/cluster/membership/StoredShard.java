package io.ternmq.cluster.membership;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;

/**
 * What a node has stored about its place in one shard. Reading it changes nothing, so the node may be running.
 *
 * @param address the node's own address for this shard
 */
public record StoredShard(NodeAddress address, NodeMembership membership) {
    /**
     * The file with the node's address after an {@link AddressChange}. Without it, the address is that of the node's
     * entry among the members, or the one in its Raft id.
     */
    static final String ADDRESS = "address";

    /**
     * Returns null if the node has neither joined the shard nor begun to.
     *
     * @param directory the cluster directory, next to the shard's log
     */
    public static @Nullable StoredShard read(Path directory) throws IOException {
        try {
            NodeMembership joining = NodeMembership.read(directory, LocalMembership.JOINING);
            NodeMembership known = joining == null ? NodeMembership.read(directory) : joining;
            return known == null ? null : new StoredShard(address(directory, known), known);
        } catch (IllegalArgumentException | IndexOutOfBoundsException corrupt) {
            throw new IOException(
                    directory + ": the node's membership is corrupt: " + corrupt.getMessage()
                            + ". Start the node with an empty data directory and --join",
                    corrupt);
        }
    }

    private static NodeAddress address(Path directory, NodeMembership known) throws IOException {
        if (hasMoved(directory)) {
            return NodeAddress.parse(
                    Files.readString(directory.resolve(ADDRESS)).strip());
        }
        RaftPeer own = known.group().getPeer(known.id());
        if (own != null) {
            return NodeMembership.address(own);
        }
        // The id is the address with underscores for its colons. A joining node's id has a random suffix.
        String id = known.id().toString();
        String text = known.hasReplica() ? id.substring(0, id.lastIndexOf('_')) : id;
        int port = text.lastIndexOf('_');
        String host = text.substring(0, port);
        return NodeAddress.parse(
                (host.startsWith("[") ? host.replace('_', ':') : host) + ":" + text.substring(port + 1));
    }

    /** Returns whether the node has a new address that the shard's leader may not know. */
    public static boolean hasMoved(Path directory) {
        return Files.exists(directory.resolve(ADDRESS));
    }

    /** Call once the shard's leader lists this node's id at its new address. */
    public static void confirmMove(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(ADDRESS));
    }

    /** Returns whether another node replicates the shard together with this one, and so relies on its address. */
    public boolean isReplicatedWithOthers() {
        return membership.hasReplica() && membership.addresses().stream().anyMatch(member -> !member.equals(address));
    }
}
