package io.ternmq.cluster.peer;

import io.ternmq.cluster.config.NodeIdentity;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;

/** Asks one node for its status, one request at a time. The caller need not wait for the response. Not thread-safe. */
public final class StatusConnection implements AutoCloseable {
    private final RaftPeer node;
    private final RaftGroup group;
    private final PeerCache cache;
    private final Executor requests = PeerThreads.serial();
    private @Nullable FutureTask<NodeStatus> pending;

    /** @param identity the local TLS identity; null without inter-node TLS */
    public StatusConnection(RaftPeer node, RaftGroup group, @Nullable NodeIdentity identity, long timeoutMs) {
        this.node = node;
        this.group = group;
        this.cache = new PeerCache(identity, timeoutMs);
    }

    public boolean leadsTo(RaftPeer other) {
        return node.getId().equals(other.getId()) && node.getAddress().equals(other.getAddress());
    }

    /**
     * Sends a request unless one is pending, and returns its response if that arrives within the wait.
     *
     * @param roomBytes see {@link PeerRequest#STATUS}
     * @throws IOException if the request has failed or timed out; the next one opens a new connection
     */
    public Optional<NodeStatus> poll(LongSupplier roomBytes, long waitMs) throws IOException {
        FutureTask<NodeStatus> response = pending == null ? send(roomBytes.getAsLong()) : pending;
        pending = null;
        try {
            return Optional.of(response.get(waitMs, TimeUnit.MILLISECONDS));
        } catch (TimeoutException notYet) {
            pending = response;
            return Optional.empty();
        } catch (ExecutionException e) {
            requests.execute(cache::disconnect); // a connection that was refused waits before it tries again
            if (e.getCause() instanceof RuntimeException unexpected) {
                throw unexpected;
            }
            throw new IOException(node.getId() + " has not reported its status", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private FutureTask<NodeStatus> send(long roomBytes) {
        var request = new FutureTask<>(() -> cache.of(group).status(node.getId(), roomBytes));
        requests.execute(request);
        return request;
    }

    /** Does not wait for a pending request. */
    @Override
    public void close() {
        requests.execute(cache::disconnect);
    }
}
