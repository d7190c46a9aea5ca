package io.ternmq.cluster.peer;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.peer.Observers.Observer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StaleReadException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/** A blocking client for peer requests, without retries. Thread-safe. */
public final class Peers implements AutoCloseable {
    public static final long RESPONSE_TIMEOUT_MS = 3_000;

    private final RaftClient client;
    private final @Nullable NodeIdentity identity;

    /**
     * @param group all nodes that may be called
     * @param identity the local TLS identity; null without inter-node TLS
     */
    public Peers(RaftGroup group, @Nullable NodeIdentity identity) {
        this(group, identity, RESPONSE_TIMEOUT_MS);
    }

    public Peers(RaftGroup group, @Nullable NodeIdentity identity, long timeoutMs) {
        this.client = client(group, identity, timeoutMs);
        this.identity = identity;
    }

    /** Returns a Ratis client that never retries. */
    public static RaftClient client(RaftGroup group, @Nullable NodeIdentity identity, long timeoutMs) {
        RaftProperties properties = RatisSettings.client();
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.valueOf(timeoutMs, TimeUnit.MILLISECONDS));
        return newClient(group, identity)
                .setProperties(properties)
                .setRetryPolicy(RetryPolicies.noRetry())
                .build();
    }

    private static RaftClient.Builder newClient(RaftGroup group, @Nullable NodeIdentity identity) {
        RaftClient.Builder client = RaftClient.newBuilder().setRaftGroup(group).setProperties(RatisSettings.client());
        return identity == null ? client : client.setParameters(identity.parameters());
    }

    public NodeStatus status(RaftPeerId node) throws IOException {
        return status(node, 0);
    }

    /** @param roomBytes see {@link PeerRequest#STATUS} */
    public NodeStatus status(RaftPeerId node, long roomBytes) throws IOException {
        ByteBuffer response = request(node, PeerRequest.STATUS, roomBytes);
        byte[] bytes = new byte[response.remaining()];
        response.get(bytes);
        return NodeStatus.decode(bytes);
    }

    /** Returns whether the node has more than the given free disk space; false if it is unreachable. */
    public boolean hasFreeSpace(RaftPeerId node, long freeBytes) {
        try {
            return status(node).freeBytes() > freeBytes;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether the node is the leader and serves clients; false if it is unreachable. */
    public boolean serves(RaftPeerId node) {
        try {
            return status(node).serves();
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the node's wall-clock time, or 0 if it is unreachable. */
    public long timeMs(RaftPeerId node) {
        try {
            return status(node).timeMs();
        } catch (IOException e) {
            return 0;
        }
    }

    public ByteBuffer request(RaftPeerId node, PeerRequest request, long position) throws IOException {
        return send(node, request.from(position));
    }

    /** Returns whether the leader has started the transfer. */
    public boolean transferLeadership(RaftPeerId leader, RaftPeerId to) throws IOException {
        return send(leader, PeerRequest.HAND_OVER.of(to.toString())).get() == 1;
    }

    public ByteBuffer send(RaftPeerId node, byte[] request) throws IOException {
        var message = Message.valueOf(UnsafeByteOperations.unsafeWrap(request));
        RaftClientReply reply;
        try {
            reply = client.io().sendStaleRead(message, 0, node);
        } catch (StateMachineException e) {
            // Ratis rejects every read until the node knows of a committed entry.
            throw e.getCause() instanceof StaleReadException
                    ? new IOException(node + " is waiting for a leader", e)
                    : e;
        }
        if (!reply.isSuccess()) {
            throw new IOException(node + " does not respond: " + reply.getException());
        }
        return reply.getMessage().getContent().asReadOnlyByteBuffer();
    }

    /** Fetches the page of the catalog image that starts at the offset. */
    public CatalogPage catalog(RaftPeerId node, int offset, long version, Observer requester) throws IOException {
        return CatalogPage.decode(send(node, PeerRequest.CATALOG.from(offset, version, requester)));
    }

    /** Returns the shard's Raft group as known to the given node. */
    public RaftGroup group(RaftPeerId node) throws IOException {
        return info(node).getGroup();
    }

    /** See {@link ConfigurationQuery}. The node must have applied the index. */
    public RaftConfigurationProto configuration(RaftPeer node, long index) throws IOException {
        String response = PeerRpc.CONFIGURATION.call(
                NodeMembership.address(node), identity, Long.toString(index), RESPONSE_TIMEOUT_MS);
        if (response == null) {
            throw new IOException(node.getId() + " is restarting its replication");
        }
        return ConfigurationQuery.parse(response);
    }

    private GroupInfoReply info(RaftPeerId node) throws IOException {
        try {
            return client.getGroupManagementApi(node).info(client.getGroupId());
        } catch (StatusRuntimeException e) {
            throw new IOException(node + " does not respond: " + e.getStatus().getCode(), e);
        }
    }

    /** Returns the cluster layout from the first node that responds. */
    public ClusterLayout layout(Collection<RaftPeer> nodes) throws IOException {
        IOException lastFailure = new IOException("no node of the cluster responds");
        for (RaftPeer node : nodes) {
            try {
                NodeStatus status = status(node.getId());
                return new ClusterLayout(status.shards(), status.replicas());
            } catch (IOException e) {
                lastFailure = e;
            }
        }
        throw lastFailure;
    }

    /** Returns the id of the member with the given address, or null. */
    public static @Nullable RaftPeerId find(RaftGroup group, NodeAddress nodeAddress) {
        return group.getPeers().stream()
                .filter(peer -> NodeMembership.address(peer).equals(nodeAddress))
                .map(RaftPeer::getId)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns all members except those at the given address. There can be several at one address, because a
     * replacement node has the same address as the member that it replaces.
     */
    public static List<RaftPeer> without(RaftGroup group, NodeAddress nodeAddress) {
        return group.getPeers().stream()
                .filter(peer -> !NodeMembership.address(peer).equals(nodeAddress))
                .toList();
    }

    public static List<RaftPeer> others(RaftGroup group, RaftPeerId own) {
        return group.getPeers().stream()
                .filter(peer -> !peer.getId().equals(own))
                .toList();
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
