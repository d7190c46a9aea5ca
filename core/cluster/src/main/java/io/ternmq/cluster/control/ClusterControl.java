package io.ternmq.cluster.control;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.membership.Reconfiguration;
import io.ternmq.cluster.membership.ShardNodes;
import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.PeerFailures;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.Peers;
import io.ternmq.cluster.storage.AppliedIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/** Administrative operations on one shard of a cluster, through any of its nodes. Not thread-safe. */
public final class ClusterControl implements AutoCloseable {
    static final String ROLE_UNREACHABLE = "silent";
    private static final String ROLE_FOLLOWER = "follower";
    private static final long RESPONSE_TIMEOUT_MS = 15_000;
    private static final long ROUND_MS = 100;
    private static final int TRANSFER_ROUNDS_MAX = 150;

    /**
     * The limit on attempts to transfer leadership. It is low because each attempt interrupts clients for an election.
     */
    private static final int TRANSFER_ATTEMPTS_MAX = 3;

    /** Enough polling rounds to outlast an election at the default election timeout. */
    private static final int ELECTION_ROUNDS_MAX = 8;

    private static final long ELECTION_ROUND_MS = 400;

    private final RaftGroup group;
    private final Peers peers;

    private final @Nullable NodeIdentity identity;

    private ClusterControl(RaftGroup group, @Nullable NodeIdentity identity) {
        this.group = group;
        this.identity = identity;
        this.peers = new Peers(group, identity);
    }

    /**
     * Discovers the Raft group through one node.
     *
     * @param identity a TLS identity that the nodes trust; null without inter-node TLS
     * @throws IOException if the node is unreachable or belongs to no cluster
     */
    public static ClusterControl connect(NodeAddress node, @Nullable NodeIdentity identity) throws IOException {
        GroupInfoReply info = ShardNodes.groupInfo(node, identity, RESPONSE_TIMEOUT_MS);
        if (info == null || info.getGroup().getPeers().isEmpty()) {
            throw new IOException(node + " belongs to no cluster yet");
        }
        return new ClusterControl(info.getGroup(), identity);
    }

    ClusterLayout layout() throws IOException {
        return peers.layout(group.getPeers());
    }

    boolean isSameShard(ClusterControl other) {
        return group.getGroupId().equals(other.group.getGroupId());
    }

    boolean isNode(NodeAddress nodeAddress) {
        return Peers.find(group, nodeAddress) != null;
    }

    /**
     * Removes and adds replicas in one change, first transferring leadership if the leader is to be removed.
     *
     * @param expected the replicas from which the change was derived
     * @return false if the shard has other replicas by now
     * @throws IOException if there is no quorum before or after the change, or the transfer fails
     */
    boolean replace(List<NodeAddress> expected, List<NodeAddress> removed, List<RaftPeer> added) throws IOException {
        var reconfiguration = new Reconfiguration(identity);
        Reconfiguration.Leader leader = reconfiguration.leader(group);
        if (!leader.hasMembers(expected)) {
            return false;
        }
        if (removed.contains(NodeMembership.address(leader.peer()))) {
            List<NodeView> staying = nodes().stream()
                    .filter(node -> node.role().equals(ROLE_FOLLOWER) && !removed.contains(node.address()))
                    .toList();
            // Checked before the transfer too, so that a change that must fail does not interrupt clients.
            if (staying.isEmpty()
                    || 2 * (staying.size() + added.size()) <= expected.size() - removed.size() + added.size()) {
                throw new IOException("too few replicas respond to remove " + removed);
            }
            transfer(Collections.min(staying, Comparator.comparingLong(NodeView::behind))
                    .address());
        }
        return reconfiguration.replace(group, expected, removed, added);
    }

    /** Returns all replicas sorted by address, followed by the learners that are still copying the shard. */
    public List<NodeView> nodes() {
        List<NodeStatus> responses = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        List<RaftPeer> all = group.getPeers().stream()
                .sorted((a, b) -> a.getAddress().compareTo(b.getAddress()))
                .toList();
        for (RaftPeer peer : all) {
            try {
                responses.add(peers.status(peer.getId()));
                problems.add("");
            } catch (IOException e) {
                responses.add(null);
                problems.add(PeerFailures.describeIfTls(e).orElseGet(() -> rootMessage(e)));
            }
        }
        long newest = responses.stream()
                .filter(status -> status != null)
                .mapToLong(status -> status.applied().index())
                .max()
                .orElse(-1);
        List<NodeView> nodes = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            nodes.add(view(NodeMembership.address(all.get(i)), responses.get(i), newest, problems.get(i)));
        }
        responses.stream()
                .filter(status -> status != null && status.serves())
                .flatMap(status -> status.observers().stream())
                .filter(observer -> observer.isCopying() && !isNode(observer.node()))
                .forEach(copying -> nodes.add(new NodeView(
                        copying.node(),
                        "copies",
                        0,
                        -1,
                        newest + 1,
                        copying.copiedBytes(),
                        null,
                        null,
                        NodeStatus.Machine.UNKNOWN,
                        0)));
        return nodes;
    }

    /** Ratis and gRPC wrap the cause, such as a refused connection, in exceptions that say nothing to an operator. */
    private static String rootMessage(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null || cause.getMessage() == null ? String.valueOf(failure.getMessage()) : rootMessage(cause);
    }

    private static NodeView view(NodeAddress nodeAddress, @Nullable NodeStatus status, long newest, String problem) {
        if (status == null) {
            return new NodeView(
                    nodeAddress, ROLE_UNREACHABLE, 0, -1, 0, 0, problem, null, NodeStatus.Machine.UNKNOWN, 0);
        }
        AppliedIndex applied = status.applied();
        return new NodeView(
                nodeAddress,
                status.serves() ? "leader" : ROLE_FOLLOWER,
                applied.term(),
                applied.index(),
                newest - applied.index(),
                status.logBytes(),
                null,
                status.zone().isEmpty() ? null : status.zone(),
                status.machine(),
                status.freeBytes());
    }

    /**
     * Transfers leadership to a node. The old leader first completes in-flight requests. The transfer is repeated
     * if another node becomes the leader: the target may lose its election, or a concurrent transfer may win.
     *
     * @throws IOException if the node is unknown or unreachable, there is no leader, or the transfer times out
     */
    public void transfer(NodeAddress to) throws IOException {
        RaftPeer target = member(to);
        RaftPeer leader = new Reconfiguration(identity).leader(group).peer();
        if (NodeMembership.address(leader).equals(to)) {
            return;
        }
        long requestedTerm = Long.MIN_VALUE;
        int attempts = 0;
        for (int round = 0; round < TRANSFER_ROUNDS_MAX; round++) {
            NodeStatus status = status(target);
            if (status == null && attempts == 0) {
                throw new IOException(to + " does not respond; start it, or choose another node");
            }
            if (status != null && status.serves()) {
                return;
            }
            // A later term at the target means that another node became the leader, so request the transfer again.
            if (status != null && status.applied().term() > requestedTerm && attempts < TRANSFER_ATTEMPTS_MAX) {
                long term = requestTransfer(target);
                if (term >= 0) {
                    requestedTerm = term;
                    attempts++;
                    round = 0;
                }
            }
            pause(ROUND_MS);
        }
        throw new IOException(to + " did not become leader; 'tern cluster status' shows the current leader");
    }

    /**
     * Asks the current leader to transfer leadership to the target, and returns that leader's term. Returns a negative
     * number if no transfer began, for example because there is no leader or the target already is the leader.
     */
    private long requestTransfer(RaftPeer target) {
        try {
            Reconfiguration.Leader leader = new Reconfiguration(identity).leader(group);
            RaftPeerId id = leader.peer().getId();
            return !id.equals(target.getId()) && peers.transferLeadership(id, target.getId()) ? leader.term() : -1;
        } catch (IOException inElection) {
            return -1;
        }
    }

    /**
     * Removes a node from the cluster, typically one that is permanently lost.
     *
     * @throws IOException if the node is unknown or is the leader, or there is no quorum
     */
    public void remove(NodeAddress node) throws IOException {
        RaftPeer removed = member(node);
        if (isServing(removed)) {
            throw new IOException(node + " is the leader; transfer its leadership with 'tern cluster transfer' first");
        }
        var reconfiguration = new Reconfiguration(identity);
        for (int round = 1; ; round++) {
            try {
                reconfiguration.remove(group, node);
                return;
            } catch (Reconfiguration.NoLeaderException e) {
                if (round == ELECTION_ROUNDS_MAX || !hasQuorum()) {
                    throw e;
                }
                pause(ELECTION_ROUND_MS);
            }
        }
    }

    String inspect(NodeAddress node, String request) throws IOException {
        String response = PeerRpc.INSPECT.call(node, identity, request, RESPONSE_TIMEOUT_MS);
        if (response == null) {
            throw new IOException(node + " runs an earlier version, which cannot be inspected; finish the upgrade");
        }
        return response;
    }

    private boolean hasQuorum() {
        return 2
                        * nodes().stream()
                                .filter(node -> !node.role().equals(ROLE_UNREACHABLE))
                                .count()
                > group.getPeers().size();
    }

    private RaftPeer member(NodeAddress nodeAddress) throws IOException {
        return group.getPeers().stream()
                .filter(peer -> NodeMembership.address(peer).equals(nodeAddress))
                .findFirst()
                .orElseThrow(() -> new IOException(nodeAddress + " is not a member of the cluster (expected: one of "
                        + group.getPeers().stream().map(NodeMembership::address).toList() + ")"));
    }

    private boolean isServing(RaftPeer node) {
        NodeStatus status = status(node);
        return status != null && status.serves();
    }

    private @Nullable NodeStatus status(RaftPeer node) {
        try {
            return peers.status(node.getId());
        } catch (IOException unreachable) {
            return null;
        }
    }

    private static void pause(long ms) throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public void close() throws IOException {
        peers.close();
    }
}
