package io.ternmq.runtime.consume;

import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** Keeps the JVM alive, which neither virtual threads nor the engines' daemon threads do. Not thread-safe. */
final class JvmKeepAlive {

    private @Nullable CountDownLatch released;

    void set(boolean isNeeded) {
        if (isNeeded && released == null) {
            CountDownLatch latch = new CountDownLatch(1);
            Thread.ofPlatform()
                    .name("ternmq-keep-alive")
                    .daemon(false)
                    .inheritInheritableThreadLocals(false)
                    .start(() -> await(latch));
            released = latch;
        } else if (!isNeeded && released != null) {
            released.countDown();
            released = null;
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // a launcher is ending the application's threads
        }
    }
}
