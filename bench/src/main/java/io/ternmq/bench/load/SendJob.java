package io.ternmq.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The state shared by all senders of a run. Thread-safe, except that {@link #start} and {@link #finish} belong to the
 * main thread.
 */
final class SendJob {
    private static final long RESPONSE_WAIT_S = 30;

    private final SendProfile shape;
    private final LoadClient client;
    private final Payload payload;
    private final Tally tally;
    private final long sequenceMax;
    private final Semaphore permits;
    private final AtomicLong nextSequence = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private volatile double intervalNs;
    private volatile boolean stopped;

    /** @param sequenceMax the maximum number of messages to send */
    SendJob(SendProfile shape, LoadClient client, Payload payload, Tally tally, long sequenceMax) {
        this.shape = shape;
        this.client = client;
        this.payload = payload;
        this.tally = tally;
        this.sequenceMax = sequenceMax;
        permits = new Semaphore(shape.requestsInFlightMax());
        intervalNs = shape.intervalNs(shape.ratePerSecond());
    }

    /** Overrides the configured send rate. */
    void sendAt(int messagesPerSecond) {
        intervalNs = shape.intervalNs(messagesPerSecond);
    }

    /** Returns the interval between requests of one thread; 0 if the rate is unlimited. */
    double intervalNs() {
        return intervalNs;
    }

    void start() {
        for (int i = 0; i < shape.threadCount(); i++) {
            Thread thread = new Thread(new Sender(this, i), "sender-" + i);
            threads.add(thread);
            thread.start();
        }
    }

    void stop() {
        stopped = true;
    }

    /** Waits for the senders to exit and for all outstanding responses. */
    void finish() throws InterruptedException {
        for (Thread thread : threads) {
            thread.join();
        }
        if (!permits.tryAcquire(shape.requestsInFlightMax(), RESPONSE_WAIT_S, TimeUnit.SECONDS)) {
            tally.onFailed(new IllegalStateException("requests without a response"), 0);
        }
    }

    /** Returns the first sequence number of the next request, or -1 if all are used. */
    long takeSequence() {
        long sequence = nextSequence.getAndAdd(shape.batchCount());
        return sequence + shape.batchCount() <= sequenceMax ? sequence : -1;
    }

    long sequenceEnd() {
        return Math.min(nextSequence.get(), sequenceMax);
    }

    boolean isStopped() {
        return stopped;
    }

    SendProfile shape() {
        return shape;
    }

    LoadClient client() {
        return client;
    }

    Payload payload() {
        return payload;
    }

    Tally tally() {
        return tally;
    }

    Semaphore permits() {
        return permits;
    }
}
