package io.ternmq.broker.core;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.log.ReadScratch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A server's thread pool for reads that may hit the disk. */
public final class ReaderPool implements Readers {
    private static final Logger LOG = LoggerFactory.getLogger(ReaderPool.class);
    private static final int THREADS = 2;
    private static final int WAITING_MAX = LimitKind.READ_QUEUE.max();

    private final BlockingQueue<ReadTask> tasks = new ArrayBlockingQueue<>(WAITING_MAX);
    private final List<Thread> threads = new ArrayList<>();
    private final int threadCount;
    private volatile boolean started;
    private volatile boolean closed;

    /** Creates the pool. Its threads start with the first task. */
    public ReaderPool() {
        this(THREADS);
    }

    public ReaderPool(int threadCount) {
        this.threadCount = threadCount;
    }

    private synchronized void start() {
        for (int i = threads.size(); i < threadCount && !closed; i++) {
            Thread thread = new Thread(this::work, "tern-reader-" + i);
            thread.setDaemon(true);
            thread.start();
            threads.add(thread);
        }
        started = true;
    }

    @Override
    public boolean submit(ReadTask task) {
        if (!started) {
            start();
        }
        return !closed && tasks.offer(task);
    }

    @Override
    public int waitingCount() {
        return tasks.size();
    }

    @Override
    public int waitingMax() {
        return WAITING_MAX;
    }

    /**
     * Waits for running tasks and drops queued ones. Does not interrupt, because that would close the file channel
     * shared with the shard.
     */
    @Override
    public void close() {
        synchronized (this) { // no thread starts afterwards
            closed = true;
        }
        tasks.clear();
        threads.forEach(sleeper -> tasks.add(nothing -> {}));
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private void work() {
        try (ReadScratch scratch = new ReadScratch()) {
            while (!closed) {
                run(tasks.take(), scratch);
            }
        } catch (InterruptedException e) {
            LOG.debug("{} stopped", Thread.currentThread().getName());
        }
    }

    private static void run(ReadTask task, ReadScratch scratch) {
        try {
            task.run(scratch);
        } catch (
                Throwable
                        e) { // even after an Error, such as running out of memory for a large response, the thread must
            // serve other reads
            LOG.error("A read failed", e);
        }
    }
}
