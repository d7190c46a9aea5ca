package io.ternmq.cluster.peer;

import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.thirdparty.io.grpc.internal.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.internal.SharedResourceHolder;

/**
 * The thread pool on which all shards of a process poll and respond to other nodes. The work blocks, so each task that
 * waits for a slow peer or disk needs a thread of its own. Most tasks are short, so a few threads suffice most of the
 * time.
 *
 * <p>Idle threads end, so there is nothing to close. The threads are never interrupted, because an interrupt would
 * close the log's file channels.
 */
public final class PeerThreads {
    static final long IDLE_S_MAX = 2;
    private static final AtomicInteger COUNT = new AtomicInteger();

    static final Executor POOL = adoptGrpcPool();

    private PeerThreads() {}

    /**
     * Returns gRPC's own thread pool, for use as the shared pool. gRPC runs the callbacks of Ratis' channels there, and
     * Ratis does not let us replace it. It is unbounded, as the shared pool must be. The reference is never released.
     */
    private static Executor adoptGrpcPool() {
        var pool = (ThreadPoolExecutor) SharedResourceHolder.get(GrpcUtil.SHARED_CHANNEL_EXECUTOR);
        pool.setKeepAliveTime(IDLE_S_MAX, TimeUnit.SECONDS);
        pool.setThreadFactory(work -> {
            Thread created = new Thread(work, "tern-peer-" + COUNT.incrementAndGet());
            created.setDaemon(true);
            return created;
        });
        return pool;
    }

    /** Returns an executor that runs its tasks on the pool one at a time, in order. */
    public static Executor serial() {
        return MoreExecutors.newSequentialExecutor(POOL);
    }
}
