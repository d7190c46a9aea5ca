package io.ternmq.broker.core;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** One shard's view of a reader thread pool that is shared by several shards. Thread-safe. */
public final class ShardReaders implements Readers {
    private static final long POLL_NS = 1_000_000;

    private final Readers shared;
    private final AtomicInteger unfinished = new AtomicInteger();
    private volatile boolean isClosed;

    /** @param shared must stay open until this is closed */
    public ShardReaders(Readers shared) {
        this.shared = shared;
    }

    @Override
    public boolean submit(ReadTask task) {
        unfinished.incrementAndGet();
        boolean isAccepted = !isClosed
                && shared.submit(scratch -> {
                    try {
                        task.run(scratch);
                    } finally {
                        unfinished.decrementAndGet();
                    }
                });
        if (!isAccepted) {
            unfinished.decrementAndGet();
        }
        return isAccepted;
    }

    @Override
    public int waitingCount() {
        return shared.waitingCount();
    }

    @Override
    public int waitingMax() {
        return shared.waitingMax();
    }

    /** Waits for this shard's reads, so that its log can be closed afterwards. */
    @Override
    public void close() {
        isClosed = true;
        while (unfinished.get() > 0) {
            LockSupport.parkNanos(POLL_NS);
        }
    }
}
