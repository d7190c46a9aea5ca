package io.ternmq.cluster.recovery;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.storage.ShardFiles;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds a replica on this node: copies the shard and joins its Raft group. Clients are proxied to the leader during the
 * copy, and also after a failed copy. Copies on a dedicated thread; thread-safe.
 */
public final class ReplicaCopy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaCopy.class);
    private static final long NOTHING = -1;

    private final ClusterSettings settings;
    private final Actions actions;
    private final AtomicReference<@Nullable Thread> copier = new AtomicReference<>();

    public interface Actions {
        /** Copies the shard and joins its Raft group. */
        void join() throws IOException;

        /** Restores the previous state after {@link #join} has failed with that cause. */
        void giveUp(Exception cause) throws IOException;
    }

    public ReplicaCopy(ClusterSettings settings, Actions actions) {
        this.settings = settings;
        this.actions = actions;
    }

    /** Starts the copy unless it is already running. */
    public void begin() {
        Thread thread = new Thread(this::run, "tern-replica-copy");
        if (copier.compareAndSet(null, thread)) {
            thread.start();
        }
    }

    private void run() {
        int shard = settings.shard().number();
        LOG.info("Copying shard {} to add a replica on this node", shard);
        try {
            actions.join();
            LOG.info("This node is now a replica of shard {}", shard);
        } catch (IOException | RuntimeException e) {
            LOG.warn("Shard {} could not be copied to this node: {}", shard, e.toString());
            giveUp(shard, e);
        }
    }

    private void giveUp(int shard, Exception cause) {
        try {
            actions.giveUp(cause);
            copier.set(null);
        } catch (IOException | RuntimeException e) {
            LOG.error("This node cannot become a replica of shard {} until it is restarted", shard, e);
        }
    }

    /** Returns the bytes copied so far; negative if no copy is in progress. */
    public long copiedBytes() {
        return copier.get() == null ? NOTHING : ShardFiles.bytes(settings);
    }

    /** Waits for the copy thread, which must already have been signalled to stop. */
    @Override
    public void close() throws IOException {
        try {
            Thread thread = copier.get();
            if (thread != null) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
