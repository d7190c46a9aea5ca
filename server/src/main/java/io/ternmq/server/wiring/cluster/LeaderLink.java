package io.ternmq.server.wiring.cluster;

import io.ternmq.admin.problem.Limits;
import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.rpc.PeerStreams;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.rpc.RemoteLeader;
import io.ternmq.server.wiring.NodeRuntime;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a shard's {@code ShardHandle}, through which this node sends requests to the shard, connected to the node that
 * currently leads the shard. Thread-safe.
 */
final class LeaderLink implements AutoCloseable {
    private final ShardHandle handle;
    private final CallerLoop loop;
    private final @Nullable NodeIdentity identity;
    private final LongSupplier replicaPosition;
    private final long electionTimeoutMs;
    private final Limits limits;
    private @Nullable RemoteLeader leader;
    private volatile @Nullable NodeAddress leaderAddress;
    private boolean isClosed;

    LeaderLink(NodeRuntime runtime, ClusterSettings settings, LongSupplier replicaPosition) {
        this.handle = runtime.node().router().shard(settings.shard().number());
        this.loop = runtime.linkLoop(handle.number());
        this.electionTimeoutMs = settings.electionTimeoutMs();
        this.identity = settings.identity();
        this.replicaPosition = replicaPosition;
        this.limits = runtime.node().memory().limits();
    }

    /** @param address the leader's broker address; null if none is known or this node leads */
    synchronized void follow(@Nullable NodeAddress address) {
        if (leader != null) {
            leader.close();
        }
        leader = address == null || isClosed
                ? null
                : RemoteLeader.connect(
                        handle.brokerName(),
                        listener -> PeerStreams.open(address, identity, listener),
                        replicaPosition,
                        loop,
                        electionTimeoutMs,
                        limits);
        leaderAddress = address;
        handle.follow(leader);
    }

    /** Returns the address last given to {@link #follow}. */
    @Nullable
    NodeAddress address() {
        return leaderAddress;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (leader != null) {
            leader.closeNow();
        }
        follow(null);
    }
}
