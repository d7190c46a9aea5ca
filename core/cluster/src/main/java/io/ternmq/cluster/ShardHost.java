package io.ternmq.cluster;

import io.ternmq.broker.ShardLog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Whoever makes a shard of the log while this node leads. Called by one thread. */
public interface ShardHost {
    /**
     * Opens the log in the node's folder and recovers it.
     *
     * @param newLogId the number that it gets if it is made here
     */
    ShardLog open(long newLogId) throws IOException;

    /**
     * This node leads: makes a shard of the log and serves clients. Returns when they are served.
     *
     * @param log belongs to the host from now on; closed already when this throws
     * @throws RuntimeException when that is impossible, or when another node leads by now
     */
    void lead(ShardLog log);

    /**
     * Serves nobody any more, and closes the shard and its log.
     *
     * @param isReplaced whether another node may lead already; else this one is about to hand over or to end, and answers what it was asked
     */
    void resign(boolean isReplaced);

    /**
     * Clients are served by another node from now on. Called by a thread of its own; must not wait.
     *
     * @param node null while none is known, and while this one leads
     */
    void servedBy(Relay.@Nullable ServingNode node);

    /** @return which nodes have which shards, as far as this node knows; {@link Placement#UNKNOWN} when it does not of all. Any thread */
    Placement placement();

    /** The shard is on other nodes only from now on: this one is to be started anew, which deletes the log. Must not wait. */
    void replaced();

    /** The node cannot replicate any more and cannot recover: its process should exit. Any thread; must not block. */
    void failed(String reason, Throwable cause);

    /**
     * Responds to another node's {@link ClusterNode#requestKeyExchange}. Any thread.
     *
     * @return empty where the host has no users
     */
    default String respondToKeyRequest(String request) {
        return "";
    }
}
