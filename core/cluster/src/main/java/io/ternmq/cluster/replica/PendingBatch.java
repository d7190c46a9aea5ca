package io.ternmq.cluster.replica;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A proposed batch that the shard thread waits for. The batch is reported as either committed or lost, and only the
 * first report counts.
 */
final class PendingBatch {
    private enum Outcome {
        OPEN,
        COMMITTED,
        LOST
    }

    private final long term;
    private final AtomicReference<Outcome> outcome = new AtomicReference<>(Outcome.OPEN);
    private final CountDownLatch decided = new CountDownLatch(1);
    private volatile long index;

    PendingBatch(long term) {
        this.term = term;
    }

    /**
     * Reports a committed Raft entry.
     *
     * @return true if the entry is this batch; otherwise the caller must apply the entry as a follower would
     */
    boolean commit(long ofTerm, long newIndex) {
        if (ofTerm != term) {
            lose(); // all nodes skip a batch that was committed in a later term than it was created in
            return false;
        }
        index = newIndex;
        return decide(Outcome.COMMITTED);
    }

    void lose() {
        var _ = decide(Outcome.LOST);
    }

    private boolean decide(Outcome result) {
        boolean first = outcome.compareAndSet(Outcome.OPEN, result);
        decided.countDown();
        return first;
    }

    /**
     * Blocks until the outcome is known.
     *
     * @return the batch's Raft index, or -1 if it may or may not be committed
     */
    long await() {
        boolean interrupted = false;
        while (true) {
            try {
                decided.await();
                break;
            } catch (InterruptedException e) {
                interrupted = true; // keep waiting despite the interrupt: abandoning the batch would stop the shard
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return outcome.get() == Outcome.COMMITTED ? index : -1;
    }
}
