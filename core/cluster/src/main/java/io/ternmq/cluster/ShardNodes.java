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

/** Finds the nodes that have a shard, by asking any node of the cluster where it answers for the shard. */
final class ShardNodes {
    private ShardNodes() {}

    /**
     * Asks a node, and where it does not have the shard, those that it names.
     *
     * @param identity the caller; null where nodes do not encrypt
     * @return what one that has it says of the shard; null when the node knows none that has
     * @throws IOException when the node does not answer, or none of those that have it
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
                    "no node of a cluster answers at " + node + " (asked on port "
                            + node.betweenNodes().port() + "): " + e.getStatus().getCode(),
                    e);
        }
    }
}
