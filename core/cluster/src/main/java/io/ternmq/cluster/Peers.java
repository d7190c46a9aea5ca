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

/** Asks other nodes, each question once. Any thread may wait. */
final class Peers implements AutoCloseable {
    static final long ANSWER_MS_MAX = 3_000;

    private final RaftClient client;

    /**
     * @param group with everybody who may be asked
     * @param identity the caller; null where nodes do not encrypt
     */
    Peers(RaftGroup group, @Nullable NodeIdentity identity) {
        this(group, identity, ANSWER_MS_MAX);
    }

    /** @param answerMsMax who has not answered by then does not */
    Peers(RaftGroup group, @Nullable NodeIdentity identity, long answerMsMax) {
        this.client = client(group, identity, answerMsMax);
    }

    /** @return a client that tries nothing twice */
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

    /** @return whether its disk takes more than that; false when it does not answer */
    boolean hasMore(RaftPeerId node, long roomBytes) {
        try {
            return status(node).roomBytes() > roomBytes;
        } catch (IOException e) {
            return false;
        }
    }

    /** @return whether it leads and answers clients; false when it does not answer */
    boolean serves(RaftPeerId node) {
        try {
            return status(node).serves();
        } catch (IOException e) {
            return false;
        }
    }

    /** @return what its clock says; 0 when it does not answer */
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

    /** @return whether it will let the other one lead */
    boolean handOver(RaftPeerId leader, RaftPeerId to) throws IOException {
        return send(leader, PeerRequest.HAND_OVER.of(to.toString())).get() == 1;
    }

    /** @return what the node answers to a whole request */
    ByteBuffer send(RaftPeerId node, byte[] request) throws IOException {
        var message = Message.valueOf(UnsafeByteOperations.unsafeWrap(request));
        RaftClientReply reply = client.io().sendStaleRead(message, 0, node);
        if (!reply.isSuccess()) {
            throw new IOException(node + " does not answer: " + reply.getException());
        }
        return reply.getMessage().getContent().asReadOnlyByteBuffer();
    }

    /** @return what a node without the shard needs of it, from a place of the image on */
    CatalogPage catalog(RaftPeerId node, int offset, long version, Spectator asking) throws IOException {
        return CatalogPage.decode(send(node, PeerRequest.CATALOG.from(offset, version, asking)));
    }

    /** @return the nodes that have the shard, as this one knows them */
    RaftGroup group(RaftPeerId node) throws IOException {
        try {
            return client.getGroupManagementApi(node).info(client.getGroupId()).getGroup();
        } catch (StatusRuntimeException e) {
            throw new IOException(node + " does not answer: " + e.getStatus().getCode(), e);
        }
    }

    /** @return how the cluster of these nodes keeps its messages */
    ClusterLayout layout(Collection<RaftPeer> nodes) throws IOException {
        IOException silent = new IOException("no node of the cluster answers");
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

    /** @return the node with that address; null when there is none */
    static @Nullable RaftPeerId find(RaftGroup group, Address address) {
        return group.getPeers().stream()
                .filter(peer -> Membership.address(peer).equals(address))
                .map(RaftPeer::getId)
                .findFirst()
                .orElse(null);
    }

    /** @return all members but those at this address, which a node shares with the one it replaces */
    static List<RaftPeer> without(RaftGroup group, Address address) {
        return group.getPeers().stream()
                .filter(peer -> !Membership.address(peer).equals(address))
                .toList();
    }

    /** @return all but one */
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
