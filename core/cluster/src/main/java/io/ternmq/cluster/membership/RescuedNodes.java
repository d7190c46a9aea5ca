package io.ternmq.cluster.membership;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.DifferentSettingsException;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.Peers;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Detects that some nodes of a cluster went through forced recovery ({@code tern cluster rescue}) while other nodes
 * still have their old directories. The two sets of nodes must not run side by side, and neither can repair the other,
 * so the operator has to choose between them.
 */
public final class RescuedNodes {
    /**
     * The suffix of a cluster directory that a rescue has moved aside. Further rescues append a number to the suffix.
     */
    public static final String LOST_SUFFIX = ".lost";

    private RescuedNodes() {}

    /**
     * Throws if another member went through forced recovery (rescue) and now continues the same log in a new cluster.
     * An unrelated cluster at a member's address has a different log id, and is ignored like an unreachable node.
     */
    public static void requireNoneAmong(ClusterSettings settings, RaftGroup group, long logId)
            throws DifferentSettingsException {
        for (NodeAddress node : NodeMembership.addresses(Peers.without(group, settings.own()))) {
            if (isRescued(node, settings.identity(), group, logId)) {
                NodeAddress base = settings.shard().baseAddress(node);
                throw new DifferentSettingsException(settings.directory() + ": belongs to the cluster that " + base
                        + " has left with 'tern cluster rescue'. Move this node's"
                        + " data directory away and start it with --join " + base
                        + ". If the rescue was a mistake, stop that node instead");
            }
        }
    }

    private static boolean isRescued(NodeAddress node, @Nullable NodeIdentity identity, RaftGroup known, long logId) {
        try {
            GroupInfoReply info = ShardNodes.localGroupInfo(node, identity, Peers.RESPONSE_TIMEOUT_MS);
            RaftPeerId id = info == null ? null : Peers.find(info.getGroup(), node);
            if (info == null || id == null || info.getGroup().getGroupId().equals(known.getGroupId())) {
                return false;
            }
            try (var peers = new Peers(info.getGroup(), identity)) {
                return peers.status(id).logId() == logId;
            }
        } catch (IOException unreachable) {
            return false;
        }
    }

    /**
     * Prevents this node from rejoining the Raft group that it left in a forced recovery (rescue). In that group, the
     * node would either lose its recovered log or wait for a quorum that no longer exists.
     */
    public static void requireNotLeft(ClusterSettings settings, RaftGroup running) throws IOException {
        Path directory = settings.directory().toAbsolutePath();
        String lost = directory.getFileName() + LOST_SUFFIX + "*";
        try (DirectoryStream<Path> aside = Files.newDirectoryStream(directory.resolveSibling("."), lost)) {
            for (Path each : aside) {
                NodeMembership before = NodeMembership.read(each);
                if (before != null
                        && before.group().getGroupId().equals(running.getGroupId())
                        && running.getPeer(before.id()) != null) {
                    List<NodeAddress> others = NodeMembership.addresses(Peers.without(running, settings.own())).stream()
                            .map(settings.shard()::baseAddress)
                            .toList();
                    throw new DifferentSettingsException("this node has left its cluster with 'tern cluster rescue',"
                            + " but that cluster still runs on one of " + others
                            + ". Stop the other nodes, move their data"
                            + " directories away, and start all nodes again");
                }
            }
        }
    }
}
