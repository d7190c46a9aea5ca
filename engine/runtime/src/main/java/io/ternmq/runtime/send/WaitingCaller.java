package io.ternmq.runtime.send;

import io.ternmq.engine.Wakeups;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Runs the steps of one send on the blocked caller's thread. At most one step is pending at a time. */
final class WaitingCaller implements Executor {

    private final Wakeups wakeups;
    private final Semaphore ready = new Semaphore(0);
    private volatile Runnable step = () -> {};

    WaitingCaller(Wakeups wakeups) {
        this.wakeups = wakeups;
    }

    @Override
    public void execute(Runnable next) {
        step = next;
        wakeups.wake(ready);
    }

    /**
     * Waits for the next step and runs it; returns false on timeout. A pending step runs even if the thread is
     * interrupted.
     */
    boolean runNext(long nanos) throws InterruptedException {
        if (!ready.tryAcquire()) {
            wakeups.helpWake();
            if (!ready.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
                return false;
            }
        }
        step.run();
        return true;
    }
}
