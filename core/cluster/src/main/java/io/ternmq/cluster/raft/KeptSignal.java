package io.ternmq.cluster.raft;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes one Ratis thread, even if the signal arrives just before that thread begins to wait. Ratis' own class drops
 * such a signal, which delays an entry until the wait times out. Thread-safe.
 */
final class KeptSignal extends AwaitForSignal {
    private final Semaphore signals = new Semaphore(0);

    KeptSignal(String name) {
        super(name);
    }

    @Override
    public void await() throws InterruptedException {
        signals.acquire();
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        return signals.tryAcquire(time, unit);
    }

    @Override
    public void signal() {
        if (signals.availablePermits() == 0) {
            signals.release();
        }
    }
}
