package io.ternmq.cluster.membership;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.Peers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** Adds and removes members of a shard's Raft group. Every attempt is bounded in time and may be repeated. Thread-safe. */
public final class Reconfiguration {
    private static final long CHANGE_MS_MAX = 15_000;

    private final @Nullable NodeIdentity identity;

    /** @param identity null where nodes do not use TLS */
    public Reconfiguration(@Nullable NodeIdentity identity) {
        this.identity = identity;
    }

    /** No node that responded is the leader. */
    public static final class NoLeaderException extends IOException {
        private static final long serialVersionUID = 1L;

        private NoLeaderException(String message) {
            super(message);
        }
    }

    /** The Raft leader and its configuration. */
    public record Leader(RaftPeer peer, long term, RaftGroup group) {
        /** Returns whether the configuration has exactly one member at each of the addresses, and no other. */
        public boolean hasMembers(List<NodeAddress> addresses) {
            return NodeMembership.addresses(group.getPeers())
                    .equals(addresses.stream()
                            .sorted(NodeAddress.ORDER)
                            .distinct()
                            .toList());
        }
    }

    /**
     * Finds the leader, even if an outdated member list does not include it.
     *
     * @throws NoLeaderException when there is none now
     */
    public Leader leader(RaftGroup known) throws NoLeaderException {
        Set<NodeAddress> members = new LinkedHashSet<>(NodeMembership.addresses(known.getPeers()));
        Queue<NodeAddress> remaining = new ArrayDeque<>(members);
        List<NodeAddress> unreachable = new ArrayList<>();
        List<NodeAddress> departed = new ArrayList<>();
        Leader newest = null;
        for (NodeAddress node = remaining.poll(); node != null; node = remaining.poll()) {
            GroupInfoReply info;
            try {
                info = memberInfo(node, known);
            } catch (IOException e) {
                unreachable.add(node);
                continue;
            }
            if (info == null) {
                departed.add(node);
                continue;
            }
            NodeMembership.addresses(info.getGroup().getPeers()).stream()
                    .filter(members::add)
                    .forEach(remaining::add);
            RoleInfoProto role = info.getRoleInfoProto();
            long term = role.getLeaderInfo().getTerm();
            if (role.getRole() == RaftPeerRole.LEADER && (newest == null || term > newest.term())) {
                newest = new Leader(
                        NodeMembership.peer(role.getSelf().getId().toStringUtf8(), node), term, info.getGroup());
            }
        }
        if (newest == null) {
            throw new NoLeaderException("no leader: " + (members.size() - unreachable.size() - departed.size()) + " of "
                    + members.size()
                    + " nodes respond, and no quorum has elected one."
                    + (unreachable.isEmpty() ? "" : " Start " + unreachable + " again.")
                    + (departed.isEmpty()
                            ? ""
                            : " " + departed + " is running, but no longer as a member of this cluster; if it was"
                                    + " rescued, let the other nodes join it with empty data directories.")
                    + " If most nodes are lost for good, see 'tern cluster rescue --help'");
        }
        return newest;
    }

    /**
     * Asks each member for its configuration, committed or not, and returns the first configuration that already
     * includes the given node; null if none does.
     */
    @Nullable
    RaftGroup groupWith(RaftGroup known, RaftPeerId node) {
        for (NodeAddress member : NodeMembership.addresses(known.getPeers())) {
            GroupInfoReply info = info(member, known);
            if (info != null && info.getGroup().getPeer(node) != null) {
                return info.getGroup();
            }
        }
        return null;
    }

    private @Nullable GroupInfoReply info(NodeAddress node, RaftGroup known) {
        try {
            return memberInfo(node, known);
        } catch (IOException unreachable) {
            return null;
        }
    }

    /** Returns null if the node responds, but belongs to no Raft group or to another one. */
    private @Nullable GroupInfoReply memberInfo(NodeAddress node, RaftGroup known) throws IOException {
        GroupInfoReply info = ShardNodes.localGroupInfo(node, identity, Peers.RESPONSE_TIMEOUT_MS);
        return info != null && info.getGroup().getGroupId().equals(known.getGroupId()) ? info : null;
    }

    /**
     * Adds a node, replacing any member with the same address.
     *
     * @return the committed configuration
     */
    public RaftGroup add(RaftGroup known, RaftPeer node) throws IOException {
        return add(leader(known), node, null);
    }

    /** @param former another member that the node replaces, wherever it is; null for none */
    RaftGroup add(Leader leader, RaftPeer node, @Nullable RaftPeerId former) throws IOException {
        List<RaftPeer> members = new ArrayList<>(Peers.without(leader.group(), NodeMembership.address(node)));
        members.removeIf(member -> member.getId().equals(former));
        members.add(node);
        change(leader, members);
        return RaftGroup.valueOf(leader.group().getGroupId(), members);
    }

    /** Throws unless the leader's configuration is committed and no change of it is in progress. */
    void requireSettled(Leader leader) throws IOException {
        change(leader, List.copyOf(leader.group().getPeers()));
    }

    /** Removes the member with this address, unless the remaining ones would have no quorum. */
    public void remove(RaftGroup known, NodeAddress node) throws IOException {
        Leader leader = leader(known);
        List<RaftPeer> members = Peers.without(leader.group(), node);
        if (members.isEmpty()) {
            throw new IOException("removing " + node + " would leave no replica");
        }
        requireQuorum(known, members, "removing " + node);
        change(leader, members);
    }

    /**
     * Removes and adds members in one change, by joint consensus. Ratis begins the change only once all new members
     * have caught up.
     *
     * @param expected the members from which the change was derived
     * @param added nodes that already run Raft under these ids
     * @return false, without any change, if the leader's configuration is not the expected one
     * @throws IOException if the leader would be removed, or the new members would have no quorum
     */
    public boolean replace(RaftGroup known, List<NodeAddress> expected, List<NodeAddress> removed, List<RaftPeer> added)
            throws IOException {
        Leader leader = leader(known);
        if (!leader.hasMembers(expected)) {
            return false;
        }
        if (removed.contains(NodeMembership.address(leader.peer()))) {
            throw new IOException(NodeMembership.address(leader.peer()) + " is still the leader");
        }
        List<RaftPeer> members = new ArrayList<>(leader.group().getPeers());
        members.removeIf(member -> removed.contains(NodeMembership.address(member)));
        if (!removed.isEmpty() && !added.isEmpty()) {
            requireConfigured(leader, members);
        }
        members.addAll(added);
        requireQuorum(known, members, "the change to " + NodeMembership.addresses(members));
        change(leader, members);
        return true;
    }

    /**
     * A new member cannot vote until it has received its configuration. If such a member stayed through the next swap,
     * two crashes could leave a majority that cannot vote.
     */
    private void requireConfigured(Leader leader, List<RaftPeer> staying) throws IOException {
        for (NodeAddress member : NodeMembership.addresses(staying)) {
            GroupInfoReply info = info(member, leader.group());
            if (info == null
                    || !leader.hasMembers(
                            NodeMembership.addresses(info.getGroup().getPeers()))) {
                throw new IOException(member + " does not respond, or has not received the last change of members");
            }
        }
    }

    private void requireQuorum(RaftGroup known, List<RaftPeer> members, String change) throws IOException {
        List<NodeAddress> unreachable = NodeMembership.addresses(members).stream()
                .filter(member -> info(member, known) == null)
                .toList();
        if (2 * unreachable.size() >= members.size()) {
            throw new IOException(change + " would leave no quorum, because " + unreachable
                    + " does not respond; remove or start the unreachable nodes first");
        }
    }

    /** Compare-and-set: rejected when the configuration has changed since it was read. */
    private void change(Leader leader, List<RaftPeer> members) throws IOException {
        RaftGroup target = RaftGroup.valueOf(leader.group().getGroupId(), leader.peer());
        try (RaftClient client = Peers.client(target, identity, CHANGE_MS_MAX)) {
            RaftClientReply reply = client.admin()
                    .setConfiguration(SetConfigurationRequest.Arguments.newBuilder()
                            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                            .setServersInCurrentConf(List.copyOf(leader.group().getPeers()))
                            .setServersInNewConf(members)
                            .build());
            if (!reply.isSuccess()) {
                throw new IOException(String.valueOf(reply.getException()));
            }
        } catch (IOException | StatusRuntimeException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IOException(
                    NodeMembership.address(leader.peer())
                            + " did not confirm the membership change (it is safe to repeat): " + cause.getMessage(),
                    e);
        }
    }
}
