package io.ternmq.broker.core;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;

/** Reports the queue of other {@link Readers} as a limit. Thread-safe. */
public final class CountedReaders implements Readers {
    private final Readers readers;
    private final Limit limit;

    /** @param place distinguishes the queues of one shard */
    public CountedReaders(Readers readers, Limits limits, String place) {
        this.readers = readers;
        this.limit = limits.get(LimitKind.READ_QUEUE);
        limit.measure(place, () -> new Limit.Use(readers.waitingCount(), readers.waitingMax()));
    }

    @Override
    public boolean submit(ReadTask task) {
        boolean isAccepted = readers.submit(task);
        if (!isAccepted) {
            limit.hit("");
        }
        return isAccepted;
    }

    @Override
    public int waitingCount() {
        return readers.waitingCount();
    }

    @Override
    public int waitingMax() {
        return readers.waitingMax();
    }

    @Override
    public void close() {
        readers.close();
    }
}
