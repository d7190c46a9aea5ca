package io.ternmq.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A thread that sends until it is stopped or all messages are sent. */
final class Sender implements Runnable {
    private static final long PERMIT_WAIT_MS = 100;

    private final SendJob job;
    private final SendProfile shape;
    private final SendPacer sendPacer;

    Sender(SendJob job, int threadIndex) {
        this.job = job;
        this.shape = job.shape();
        this.sendPacer = new SendPacer(job, threadIndex, System.nanoTime());
    }

    @Override
    public void run() {
        try {
            while (!job.isStopped()) {
                sendPacer.await();
                if (shape.mode().isByCallback() && !isPermitted(job.permits())) {
                    continue;
                }
                long sequence = job.takeSequence();
                if (sequence < 0) {
                    job.permits().release();
                    return;
                }
                sendOne(sequence);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean isPermitted(Semaphore permits) throws InterruptedException {
        return permits.tryAcquire(PERMIT_WAIT_MS, TimeUnit.MILLISECONDS);
    }

    private void sendOne(long sequence) throws InterruptedException {
        long startNs = sendPacer.startNs();
        SendCompletion done = new Outcome(sequence, startNs);
        try {
            switch (shape.mode()) {
                case SYNC -> {
                    job.client().send(job.payload().body(sequence, startNs));
                    done.onSuccess();
                }
                case TRANSACTION -> {
                    job.client().sendInTransaction(job.payload().body(sequence, startNs));
                    done.onSuccess();
                }
                case ONE_WAY -> {
                    job.client().sendOneWay(job.payload().body(sequence, startNs));
                    done.onSuccess();
                }
                case BATCH -> {
                    job.client().sendBatch(bodies(sequence, startNs));
                    done.onSuccess();
                }
                case ASYNC -> job.client().sendAsync(job.payload().body(sequence, startNs), done);
                case BATCH_ASYNC -> job.client().sendBatchAsync(bodies(sequence, startNs), done);
            }
        } catch (InterruptedException stop) {
            throw stop;
        } catch (Exception failure) { // each client throws its own exception types
            done.onFailure(failure);
        }
    }

    private List<byte[]> bodies(long sequence, long startNs) {
        List<byte[]> bodies = new ArrayList<>(shape.batchCount());
        for (int i = 0; i < shape.batchCount(); i++) {
            bodies.add(job.payload().body(sequence + i, startNs));
        }
        return bodies;
    }

    /** Records the outcome of one request. */
    private final class Outcome implements SendCompletion {
        private final long sequence;
        private final long startNs;

        Outcome(long sequence, long startNs) {
            this.sequence = sequence;
            this.startNs = startNs;
        }

        @Override
        public void onSuccess() {
            job.tally().onAcknowledged(sequence, shape.batchCount(), startNs);
            release();
        }

        @Override
        public void onFailure(Throwable failure) {
            job.tally().onFailed(failure, shape.batchCount());
            release();
        }

        private void release() {
            if (shape.mode().isByCallback()) {
                job.permits().release();
            }
        }
    }
}
