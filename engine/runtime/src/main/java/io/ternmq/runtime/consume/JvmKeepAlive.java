package io.ternmq.runtime.consume;

import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** Keeps the JVM alive, which neither virtual threads nor the engines' daemon threads do. Not thread-safe. */
final class JvmKeepAlive {

    private @Nullable CountDownLatch released;

    void set(boolean isNeeded) {
        if (isNeeded && released == null) {
            CountDownLatch latch = new CountDownLatch(1);
            start("ternmq-keep-alive", () -> await(latch));
            released = latch;
        } else if (!isNeeded && released != null) {
            released.countDown();
            released = null;
        }
    }

    /** Runs a task that the JVM waits for. */
    static Thread start(String name, Runnable task) {
        return Thread.ofPlatform()
                .name(name)
                .daemon(false)
                .inheritInheritableThreadLocals(false)
                .start(task);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // a launcher is ending the application's threads
        }
    }
}
