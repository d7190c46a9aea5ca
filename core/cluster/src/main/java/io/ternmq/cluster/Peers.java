package io.ternmq.cluster;

import io.ternmq.cluster.Spectators.Spectator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/** A blocking client for peer requests, without retries. Thread-safe. */
final class Peers implements AutoCloseable {
    static final long ANSWER_MS_MAX = 3_000;

    private final RaftClient client;

    /**
     * @param group all nodes that may be called
     * @param identity the local TLS identity; null without inter-node TLS
     */
    Peers(RaftGroup group, @Nullable NodeIdentity identity) {
        this(group, identity, ANSWER_MS_MAX);
    }

    Peers(RaftGroup group, @Nullable NodeIdentity identity, long answerMsMax) {
        this.client = client(group, identity, answerMsMax);
    }

    /** Returns a Ratis client that never retries. */
    static RaftClient client(RaftGroup group, @Nullable NodeIdentity identity, long answerMsMax) {
        RaftProperties properties = RatisSettings.client();
        RaftClientConfigKeys.Rpc.setRequestTimeout(
                properties, TimeDuration.valueOf(answerMsMax, TimeUnit.MILLISECONDS));
        return newClient(group, identity)
                .setProperties(properties)
                .setRetryPolicy(RetryPolicies.noRetry())
                .build();
    }

    private static RaftClient.Builder newClient(RaftGroup group, @Nullable NodeIdentity identity) {
        RaftClient.Builder client = RaftClient.newBuilder().setRaftGroup(group).setProperties(RatisSettings.client());
        return identity == null ? client : client.setParameters(identity.parameters());
    }

    NodeStatus status(RaftPeerId node) throws IOException {
        ByteBuffer answer = ask(node, PeerRequest.STATUS, 0);
        byte[] bytes = new byte[answer.remaining()];
        answer.get(bytes);
        return NodeStatus.decode(bytes);
    }

    /** Returns whether the node has more than the given free disk space; false if it is unreachable. */
    boolean hasMore(RaftPeerId node, long roomBytes) {
        try {
            return status(node).roomBytes() > roomBytes;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether the node is the leader and serves clients; false if it is unreachable. */
    boolean serves(RaftPeerId node) {
        try {
            return status(node).serves();
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the node's wall-clock time, or 0 if it is unreachable. */
    long timeMs(RaftPeerId node) {
        try {
            return status(node).timeMs();
        } catch (IOException e) {
            return 0;
        }
    }

    ByteBuffer ask(RaftPeerId node, PeerRequest request, long position) throws IOException {
        return send(node, request.from(position));
    }

    /** Returns whether the leader has started the transfer. */
    boolean handOver(RaftPeerId leader, RaftPeerId to) throws IOException {
        return send(leader, PeerRequest.HAND_OVER.of(to.toString())).get() == 1;
    }

    ByteBuffer send(RaftPeerId node, byte[] request) throws IOException {
        var message = Message.valueOf(UnsafeByteOperations.unsafeWrap(request));
        RaftClientReply reply = client.io().sendStaleRead(message, 0, node);
        if (!reply.isSuccess()) {
            throw new IOException(node + " does not respond: " + reply.getException());
        }
        return reply.getMessage().getContent().asReadOnlyByteBuffer();
    }

    /** Fetches the page of the catalog image that starts at the offset. */
    CatalogPage catalog(RaftPeerId node, int offset, long version, Spectator asking) throws IOException {
        return CatalogPage.decode(send(node, PeerRequest.CATALOG.from(offset, version, asking)));
    }

    /** Returns the shard's Raft group as known to the given node. */
    RaftGroup group(RaftPeerId node) throws IOException {
        try {
            return client.getGroupManagementApi(node).info(client.getGroupId()).getGroup();
        } catch (StatusRuntimeException e) {
            throw new IOException(node + " does not respond: " + e.getStatus().getCode(), e);
        }
    }

    /** Returns the cluster layout from the first node that responds. */
    ClusterLayout layout(Collection<RaftPeer> nodes) throws IOException {
        IOException silent = new IOException("no node of the cluster responds");
        for (RaftPeer node : nodes) {
            try {
                NodeStatus status = status(node.getId());
                return new ClusterLayout(status.shards(), status.replicas());
            } catch (IOException e) {
                silent = e;
            }
        }
        throw silent;
    }

    /** Returns the id of the member with the given address, or null. */
    static @Nullable RaftPeerId find(RaftGroup group, Address address) {
        return group.getPeers().stream()
                .filter(peer -> Membership.address(peer).equals(address))
                .map(RaftPeer::getId)
                .findFirst()
                .orElse(null);
    }

    /** Returns all members except those at the given address, which a node shares with the member that it replaces. */
    static List<RaftPeer> without(RaftGroup group, Address address) {
        return group.getPeers().stream()
                .filter(peer -> !Membership.address(peer).equals(address))
                .toList();
    }

    static List<RaftPeer> others(RaftGroup group, RaftPeerId own) {
        return group.getPeers().stream()
                .filter(peer -> !peer.getId().equals(own))
                .toList();
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
