package io.ternmq.cluster;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a node a shard that it has not: copies it, and has the node become one of the shard's. Clients are handed on meanwhile, and also when that
 * fails. A thread of its own copies; any thread may ask for it.
 */
final class ReplicaCopy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaCopy.class);
    private static final long NOTHING = -1;

    private final ClusterSettings settings;
    private final Actions actions;
    private final AtomicReference<@Nullable Thread> copier = new AtomicReference<>();

    /** What the node does. */
    interface Actions {
        /** Copies the shard and joins its nodes. */
        void join() throws IOException;

        /** Restores the previous state after {@link #join} has failed with that cause. */
        void giveUp(Exception cause) throws IOException;
    }

    ReplicaCopy(ClusterSettings settings, Actions actions) {
        this.settings = settings;
        this.actions = actions;
    }

    /** Begins, unless it has begun already. */
    void begin() {
        Thread thread = new Thread(this::run, "tern-replica-copy");
        if (copier.compareAndSet(null, thread)) {
            thread.start();
        }
    }

    private void run() {
        int shard = settings.shard().number();
        LOG.info("This node copies shard {}, to have it soon", shard);
        try {
            actions.join();
            LOG.info("This node has shard {} now", shard);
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
            LOG.error("This node cannot have shard {} before it is started again", shard, e);
        }
    }

    /** @return how much it has so far; negative while there is nothing to copy */
    long copiedBytes() {
        return copier.get() == null ? NOTHING : ShardFiles.bytes(settings);
    }

    /** Waits until the copying has ended, which must have been told to stop. */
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
