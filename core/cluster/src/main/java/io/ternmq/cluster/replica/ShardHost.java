package io.ternmq.cluster.replica;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.ReplicaPlacement;
import io.ternmq.cluster.proxy.LeaderProxy;
import io.ternmq.protocol.net.FrameStream;
import io.ternmq.shard.ShardLog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Callbacks for leadership changes of one shard. Called by a single thread unless noted. */
public interface ShardHost {
    /**
     * Opens and recovers the shard's log.
     *
     * @param newLogId the id to use if the log is created
     */
    ShardLog open(long newLogId) throws IOException;

    /**
     * Starts the shard as the leader, and returns once clients are served.
     *
     * @param log ownership passes to the host; already closed if this method throws
     * @throws RuntimeException if the shard cannot start or leadership was lost
     */
    void lead(ShardLog log);

    /**
     * Stops serving and closes the shard and its log.
     *
     * @param isReplaced whether another node may already be the leader; otherwise this is a graceful transfer or
     *     shutdown, and in-flight requests are completed
     */
    void resign(boolean isReplaced);

    /**
     * Called on any thread when the leader is about to stop serving and transfer leadership. The leader may be this
     * node.
     */
    default void transferAnnounced() {}

    /**
     * Reports the remote node that now serves clients. Called on a separate thread; must not block.
     *
     * @param node null while the leader is unknown or is this node
     */
    void servedBy(LeaderProxy.@Nullable ServingNode node);

    /** Returns whether the whole node has started, so that it can take over as leader without a pause. Any thread. */
    default boolean isStarted() {
        return true;
    }

    /** Returns the locally known placement, or {@link ReplicaPlacement#UNKNOWN} if it is incomplete. Thread-safe. */
    ReplicaPlacement placement();

    /**
     * Called when this node's replica has been reassigned to another node, or has got a new id. The host must restart
     * this shard's {@code ClusterNode}, which may still be starting. That restart deletes the local log, or rejoins.
     * Must not block.
     */
    void replaced();

    /**
     * Called when replication has failed permanently on this node. The process should then exit. Any thread; must not
     * block.
     */
    void failed(String reason, Throwable cause);

    /**
     * Accepts a stream on which another node forwards requests for this shard. Any thread.
     *
     * @throws UnsupportedOperationException if the host serves no such requests
     */
    default FrameStream.Listener acceptStream(FrameStream stream) {
        throw new UnsupportedOperationException("this host serves no forwarded requests");
    }

    /** Responds to {@code ShardsControl.inspect}; empty if the host does not know the request. Any thread; may block. */
    default String respondToInspection(String request) {
        return "";
    }

    /**
     * Responds to another node's {@code ClusterNode.requestKeyExchange}. Any thread.
     *
     * @return an empty string if the host has no user accounts
     */
    default String respondToKeyRequest(String request) {
        return "";
    }

    /** Returns the version of TernMQ that the node runs; empty if it is unknown. Any thread. */
    default String version() {
        return "";
    }

    /** Returns the cluster's current layout, given the one with which this node bootstrapped or joined. Any thread. */
    default ClusterLayout layout(ClusterLayout stored) {
        return stored;
    }

    /** Responds to another node's {@code ClusterNode.checkShard}; empty if the host cannot add shards. Any thread. */
    default String respondToShardCheck(int number) {
        return "";
    }
}
