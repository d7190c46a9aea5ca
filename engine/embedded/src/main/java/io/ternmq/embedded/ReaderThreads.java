package io.ternmq.embedded;

import io.ternmq.ClosedException;
import io.ternmq.broker.core.ReadTask;
import io.ternmq.broker.core.Readers;
import io.ternmq.log.ReadScratch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Threads that read the log, so that application threads never do. Their queue is bounded by the number of requests
 * that may wait in the shard. Thread-safe.
 */
final class ReaderThreads implements Readers {

    private static final Logger LOG = LoggerFactory.getLogger(ReaderThreads.class);
    private static final int THREADS = 2;
    private static final long CLOSE_SECONDS = 10;
    private static final long SETTLE_MS = 200;

    private final ExecutorService threads;

    // each thread has its own buffers
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<ReadScratch> scratches = ThreadLocal.withInitial(ReadScratch::new);

    ReaderThreads() {
        AtomicInteger number = new AtomicInteger();
        threads = Executors.newFixedThreadPool(
                THREADS, task -> new EngineThread(task, "ternmq-reader-" + number.incrementAndGet()));
    }

    @Override
    public boolean submit(ReadTask task) {
        CompletableFuture<Void> submission = new CompletableFuture<>();
        run(submission, task::run);
        return !submission.isCompletedExceptionally();
    }

    /** Runs a read and always completes the future. */
    <T> void read(CompletableFuture<T> result, Function<ReadScratch, T> reading) {
        run(result, scratch -> result.complete(reading.apply(scratch)));
    }

    /** Runs a read that is responsible for completing the future. If the read throws, the future fails. */
    void run(CompletableFuture<?> failing, Consumer<ReadScratch> reading) {
        try {
            threads.execute(() -> {
                try {
                    reading.accept(scratches.get());
                } catch (Throwable e) { // catch everything, because a caller is waiting for the future
                    if (e instanceof Error) {
                        LOG.error("A read failed", e);
                    }
                    failing.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            failing.completeExceptionally(new ClosedException("the queue is closed", e));
        }
    }

    /** Waits, with a timeout, until previously submitted reads have finished. */
    synchronized void awaitIdle() {
        CountDownLatch barrier = new CountDownLatch(THREADS);
        for (int i = 0; i < THREADS; i++) {
            run(new CompletableFuture<>(), scratch -> {
                barrier.countDown();
                await(barrier);
            });
        }
        await(barrier);
    }

    private static void await(CountDownLatch barrier) {
        try {
            var _ = barrier.await(SETTLE_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Waits for running reads without a timeout, because the log's memory is released right after this method returns.
     * Must not be called on a reader thread.
     */
    @Override
    public void close() {
        threads.shutdown();
        boolean interrupted = false;
        boolean ended = false;
        while (!ended) {
            try {
                ended = threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
                if (!ended) {
                    LOG.warn("Close is still waiting for reads that have not finished after {} s", CLOSE_SECONDS);
                }
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
