package io.ternmq.broker.core;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.log.ReadScratch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs reads that fetch data from other nodes on a dedicated thread, so that they do not delay local reads. The thread
 * exits when idle.
 */
public final class RemoteReaders implements Readers {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteReaders.class);
    private static final int WAITING_MAX = LimitKind.READ_QUEUE.max();
    private static final long IDLE_S_MAX = 10;

    private final ThreadPoolExecutor thread =
            new ThreadPoolExecutor(1, 1, IDLE_S_MAX, TimeUnit.SECONDS, new LinkedBlockingQueue<>(WAITING_MAX), work -> {
                Thread created = new Thread(work, "tern-remote-reader");
                created.setDaemon(true);
                return created;
            });

    public RemoteReaders() {
        thread.allowCoreThreadTimeOut(true);
    }

    @Override
    public boolean submit(ReadTask task) {
        try {
            thread.execute(() -> run(task));
            return true;
        } catch (RejectedExecutionException full) {
            return false;
        }
    }

    @Override
    public int waitingCount() {
        return thread.getQueue().size();
    }

    @Override
    public int waitingMax() {
        return WAITING_MAX;
    }

    private static void run(ReadTask task) {
        try (ReadScratch scratch = new ReadScratch()) {
            task.run(scratch);
        } catch (
                Throwable
                        e) { // even after an Error, such as running out of memory for a large response, the thread must
            // serve other reads
            LOG.error("A read from another node failed", e);
        }
    }

    /**
     * Lets the running task finish and drops queued ones. Does not interrupt the thread, because that would close any
     * file channel that the task is reading. A task reads local files if this node has gained a replica in the
     * meantime.
     */
    @Override
    public void close() {
        thread.shutdown();
        thread.getQueue().clear();
    }
}
