package io.ternmq.bench.load;

import java.util.concurrent.locks.LockSupport;

/** Paces the requests of one sender thread. Not thread-safe. */
final class SendPacer {
    private static final long LATE_NS = 1_000_000;

    private final SendJob job;
    private double intervalNs;
    private double nextNs;

    SendPacer(SendJob job, int threadIndex, long startNs) {
        this.job = job;
        intervalNs = job.intervalNs();
        nextNs = startNs + intervalNs * threadIndex / job.shape().threadCount();
    }

    /** Waits until a request is due, or the job is stopped. */
    void await() {
        intervalNs = job.intervalNs();
        if (intervalNs == 0) {
            return;
        }
        long waitNs = (long) nextNs - System.nanoTime();
        while (waitNs > 0 && !job.isStopped()) {
            LockSupport.parkNanos(waitNs);
            waitNs = (long) nextNs - System.nanoTime();
        }
        nextNs += intervalNs;
    }

    /**
     * Returns the time from which the request's latency is measured. If the sender is behind schedule, this is the
     * time at which the request was due, which avoids coordinated omission.
     */
    long startNs() {
        long nowNs = System.nanoTime();
        long dueNs = (long) (nextNs - intervalNs);
        return intervalNs > 0 && nowNs - dueNs > LATE_NS ? dueNs : nowNs;
    }
}
