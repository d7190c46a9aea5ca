package io.ternmq.runtime.consume;

import io.ternmq.engine.Engine;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** Interrupts the handlers that take too long. Thread-safe. */
record HandlerTimeout(Engine.Scheduler scheduler, Duration timeout) {

    interface Handler {
        void run() throws Exception;
    }

    /**
     * @param onTimeout runs on an engine thread, before this method returns
     * @throws TimeoutException if the handler was interrupted, even if it then returned: its work may be incomplete
     */
    void run(Handler handler, Runnable onTimeout) throws Exception {
        var call = new Call(onTimeout);
        Engine.Scheduled timer = scheduler.schedule(timeout, call::expire);
        Exception failure = null;
        boolean isLate;
        try {
            handler.run();
        } catch (Exception e) {
            failure = e;
        } finally {
            isLate = call.end();
            timer.cancel();
        }
        if (isLate) {
            var late = new TimeoutException("the handler took longer than " + timeout);
            if (failure != null) {
                late.addSuppressed(failure);
            }
            throw late;
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static final class Call {
        private final Thread thread = Thread.currentThread();
        private final Runnable onTimeout;
        private boolean hasEnded;
        private boolean isLate;

        Call(Runnable onTimeout) {
            this.onTimeout = onTimeout;
        }

        synchronized void expire() {
            if (!hasEnded) {
                isLate = true;
                onTimeout.run();
                thread.interrupt();
            }
        }

        /** Returns whether the call was interrupted, and keeps the interrupt from the thread's next call. */
        synchronized boolean end() {
            hasEnded = true;
            if (isLate) {
                var _ = Thread.interrupted();
            }
            return isLate;
        }
    }
}
