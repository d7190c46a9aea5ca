package io.ternmq.cluster.peer;

import io.ternmq.cluster.config.NodeIdentity;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroup;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls other nodes periodically, one round at a time. Connections are reused until the Raft group changes. */
public final class PeerPoller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerPoller.class);

    private final String name;
    private final Executor rounds = PeerThreads.serial();
    private final PeerCache cache;
    private volatile boolean isClosed;

    /**
     * @param name names the task in the log
     * @param identity the local TLS identity; null without inter-node TLS
     */
    public PeerPoller(String name, @Nullable NodeIdentity identity, long timeoutMs) {
        this.cache = new PeerCache(identity, timeoutMs);
        this.name = name;
    }

    /** Runs a task now and then repeatedly with a fixed delay. */
    public void start(Runnable round, long intervalMs) {
        Executor later = CompletableFuture.delayedExecutor(intervalMs, TimeUnit.MILLISECONDS, rounds);
        rounds.execute(() -> run(round, later));
    }

    /** Runs a task once, after any round that is running. */
    public CompletableFuture<Void> once(Runnable round) {
        return CompletableFuture.runAsync(
                () -> {
                    if (!isClosed) {
                        round.run();
                    }
                },
                rounds);
    }

    private void run(Runnable round, Executor later) {
        if (isClosed) {
            return;
        }
        try {
            round.run();
        } catch (RuntimeException e) {
            LOG.warn("{} failed, retrying", name, e);
        }
        later.execute(() -> run(round, later));
    }

    /** Returns the connections to the given nodes. Call only from within a polling round. */
    public Peers peers(RaftGroup nodes) {
        return cache.of(nodes);
    }

    /** Closes the connections; the next use reopens them. Call only from within a polling round. */
    public void disconnect() {
        cache.disconnect();
    }

    /** Does not wait for a running poll. */
    @Override
    public void close() {
        isClosed = true;
        rounds.execute(this::disconnect);
    }

    /** Like {@link #close()}, and runs a task after the last round. */
    public void close(Runnable cleanUp) {
        close();
        rounds.execute(cleanUp);
    }
}
