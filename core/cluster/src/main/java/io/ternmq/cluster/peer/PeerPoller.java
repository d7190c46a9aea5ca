package io.ternmq.cluster.peer;

import io.ternmq.cluster.config.NodeIdentity;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroup;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls other nodes periodically on a dedicated thread. Connections are reused until the Raft group changes. */
public final class PeerPoller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerPoller.class);

    private final ScheduledThreadPoolExecutor thread;
    private final PeerCache cache;

    /**
     * @param name the thread name
     * @param identity the local TLS identity; null without inter-node TLS
     */
    public PeerPoller(String name, @Nullable NodeIdentity identity, long timeoutMs) {
        this.cache = new PeerCache(identity, timeoutMs);
        this.thread = new ScheduledThreadPoolExecutor(1, work -> {
            Thread created = new Thread(work, name);
            created.setDaemon(true);
            return created;
        });
    }

    /** Runs a task now and then repeatedly with a fixed delay. */
    public void start(Runnable round, long intervalMs) {
        var unused = thread.scheduleWithFixedDelay(
                () -> {
                    try {
                        round.run();
                    } catch (RuntimeException e) { // an uncaught exception would cancel the schedule
                        LOG.warn("{} failed, retrying", Thread.currentThread().getName(), e);
                    }
                },
                0,
                intervalMs,
                TimeUnit.MILLISECONDS);
    }

    /** Returns the connections to the given nodes. Polling thread only. */
    public Peers peers(RaftGroup nodes) {
        return cache.of(nodes);
    }

    /** Closes the connections; the next use reopens them. Polling thread only. */
    public void disconnect() {
        cache.disconnect();
    }

    /** Does not wait for a running poll. */
    @Override
    public void close() {
        if (!thread.isShutdown()) {
            thread.execute(this::disconnect);
            thread.shutdown();
        }
    }
}
