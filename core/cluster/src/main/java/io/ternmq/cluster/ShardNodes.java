package io.ternmq.cluster;

import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** Discovers a shard's Raft group through any node of the cluster. */
final class ShardNodes {
    private ShardNodes() {}

    /**
     * Queries a node or, if it has no replica, the replicas that it names.
     *
     * @param identity the local TLS identity; null without inter-node TLS
     * @return a replica's view of the group; null if the node knows no replica
     * @throws IOException if the node, or all replicas, are unreachable
     */
    static @Nullable GroupInfoReply ask(Address node, @Nullable NodeIdentity identity, long answerMsMax)
            throws IOException {
        GroupInfoReply own = askItself(node, identity, answerMsMax);
        String text = own == null ? NodeQuestion.MEMBERS.ask(node, identity) : null;
        if (text == null) {
            return own;
        }
        IOException silent = null;
        for (Address member :
                Membership.read(new StringReader(text), node.toString()).addresses()) {
            try {
                GroupInfoReply info = askItself(member, identity, answerMsMax);
                if (info != null) {
                    return info;
                }
            } catch (IOException e) {
                silent = e;
            }
        }
        if (silent != null) {
            throw silent;
        }
        return null;
    }

    /** @return null when the node belongs to no Raft group */
    static @Nullable GroupInfoReply askItself(Address node, @Nullable NodeIdentity identity, long answerMsMax)
            throws IOException {
        RaftPeer peer = Membership.peer(Membership.firstId(node), node);
        try (RaftClient client = Peers.client(RaftGroup.valueOf(RaftGroupId.randomId(), peer), identity, answerMsMax)) {
            var management = client.getGroupManagementApi(peer.getId());
            List<RaftGroupId> ids = management.list().getGroupIds();
            return ids.isEmpty() ? null : management.info(ids.get(0));
        } catch (StatusRuntimeException e) {
            throw new IOException(
                    "no cluster node responds at " + node + " (inter-node port "
                            + node.betweenNodes().port() + "): " + e.getStatus().getCode(),
                    e);
        }
    }
}
