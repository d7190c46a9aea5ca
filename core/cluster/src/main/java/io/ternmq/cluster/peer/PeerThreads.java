package io.ternmq.cluster.peer;

import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;

/**
 * The thread pool on which all shards of a process poll and respond to other nodes. The work blocks, so each task that
 * waits for a slow peer or disk needs a thread of its own. Most tasks are short, so a few threads suffice most of the
 * time.
 *
 * <p>Idle threads end, so there is nothing to close. The threads are never interrupted, because an interrupt would
 * close the log's file channels.
 */
public final class PeerThreads {
    private static final long IDLE_S_MAX = 2;
    private static final AtomicInteger COUNT = new AtomicInteger();

    static final Executor POOL = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_S_MAX, TimeUnit.SECONDS, new SynchronousQueue<>(), PeerThreads::newThread);

    private PeerThreads() {}

    private static Thread newThread(Runnable work) {
        Thread created = new Thread(work, "tern-peer-" + COUNT.incrementAndGet());
        created.setDaemon(true);
        return created;
    }

    /** Returns an executor that runs its tasks on the pool one at a time, in order. */
    public static Executor serial() {
        return MoreExecutors.newSequentialExecutor(POOL);
    }
}
