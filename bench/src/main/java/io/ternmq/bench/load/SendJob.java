package io.ternmq.bench.load;

import io.ternmq.cli.load.LoadGenerator;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Sends the numbered messages of a run, and records their outcomes. Its methods belong to the main thread. */
final class SendJob {
    private static final long RESPONSE_WAIT_MS = 30_000;
    private static final long PAUSE_NS = 1_000_000;

    private final SendProfile shape;
    private final LoadClient client;
    private final Payload payload;
    private final Tally tally;
    private final long sequenceMax;
    private final long unhandledMax;
    private final LoadGenerator generator;
    private final AtomicLong nextSequence = new AtomicLong();

    /**
     * @param sequenceMax the maximum number of messages to send
     * @param unhandledMax senders pause while so many messages are not handled; 0 for no limit
     */
    SendJob(SendProfile shape, LoadClient client, Payload payload, Tally tally, long sequenceMax, long unhandledMax) {
        this.unhandledMax = unhandledMax;
        this.shape = shape;
        this.client = client;
        this.payload = payload;
        this.tally = tally;
        this.sequenceMax = sequenceMax;
        this.generator = new LoadGenerator(
                System::nanoTime,
                shape.threadCount(),
                shape.mode().isByCallback() ? shape.requestsInFlightMax() : LoadGenerator.BLOCKING,
                this::sendNext);
        sendAt(shape.ratePerSecond());
    }

    /** Overrides the configured send rate. */
    void sendAt(int messagesPerSecond) {
        generator.setIntervalNs(shape.intervalNs(messagesPerSecond));
    }

    void start() {
        generator.start();
    }

    void stop() {
        generator.stop();
    }

    /** Waits for the senders to exit and for all outstanding responses. */
    void finish() throws InterruptedException {
        if (!generator.finish(RESPONSE_WAIT_MS)) {
            tally.onFailed(new IllegalStateException("requests without a response"), 0);
        }
    }

    long sequenceEnd() {
        return Math.min(nextSequence.get(), sequenceMax);
    }

    LoadClient client() {
        return client;
    }

    private boolean sendNext(long startNs, Runnable whenDone) throws InterruptedException {
        if (unhandledMax > 0 && nextSequence.get() - tally.receivedCount() >= unhandledMax) {
            LockSupport.parkNanos(PAUSE_NS);
            whenDone.run();
            return true;
        }
        long sequence = nextSequence.getAndAdd(shape.batchCount());
        if (sequence + shape.batchCount() > sequenceMax) {
            return false;
        }
        SendCompletion done = new Outcome(sequence, startNs, whenDone);
        try {
            switch (shape.mode()) {
                case SYNC -> client.send(payload.body(sequence, startNs));
                case TRANSACTION -> client.sendInTransaction(payload.body(sequence, startNs));
                case ONE_WAY -> client.sendOneWay(payload.body(sequence, startNs));
                case BATCH -> client.sendBatch(bodies(sequence, startNs));
                case ASYNC -> client.sendAsync(payload.body(sequence, startNs), done);
                case BATCH_ASYNC -> client.sendBatchAsync(bodies(sequence, startNs), done);
            }
            if (!shape.mode().isByCallback()) {
                done.onSuccess();
            }
        } catch (InterruptedException stop) {
            throw stop;
        } catch (Exception failure) { // each client throws its own exception types
            done.onFailure(failure);
        }
        return true;
    }

    private List<byte[]> bodies(long sequence, long startNs) {
        List<byte[]> bodies = new ArrayList<>(shape.batchCount());
        for (int i = 0; i < shape.batchCount(); i++) {
            bodies.add(payload.body(sequence + i, startNs));
        }
        return bodies;
    }

    /** Records the outcome of one request. */
    private final class Outcome implements SendCompletion {
        private final long sequence;
        private final long startNs;
        private final Runnable whenDone;

        Outcome(long sequence, long startNs, Runnable whenDone) {
            this.sequence = sequence;
            this.startNs = startNs;
            this.whenDone = whenDone;
        }

        @Override
        public void onSuccess() {
            tally.onAcknowledged(sequence, shape.batchCount(), startNs);
            whenDone.run();
        }

        @Override
        public void onFailure(Throwable failure) {
            tally.onFailed(failure, shape.batchCount());
            whenDone.run();
        }
    }
}
