package io.ternmq.runtime.consume;

import io.ternmq.engine.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The pool of a consumer with platform threads. Its queue is bounded by the number of messages received. If no more threads can be
 * created, for example because of a container limit, the existing threads serve all topics.
 */
final class HandlerThreads extends ThreadPoolExecutor {

    private static final Duration IDLE = Duration.ofSeconds(30);

    HandlerThreads(int count, ThreadFactory factory) {
        super(count, count, IDLE.toSeconds(), TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        allowCoreThreadTimeOut(true);
    }

    static HandlerThreads of(String group, int count) {
        AtomicInteger number = new AtomicInteger();
        return new HandlerThreads(
                count,
                task -> DaemonThreads.named("ternmq-" + group + '-' + number.incrementAndGet())
                        .newThread(task));
    }

    @Override
    public void execute(Runnable task) {
        try {
            super.execute(task);
        } catch (OutOfMemoryError noThread) {
            getQueue().add(task);
            if (getPoolSize() == 0 && remove(task)) {
                throw noThread;
            }
        }
    }
}
