package io.ternmq.broker.core;

import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.log.ReadScratch;
import java.util.function.Function;

/** Threads for reads that may block on the disk, so that event loops never do. The queue is bounded. Thread-safe. */
public interface Readers extends AutoCloseable {
    /** Submits the task. Returns false if the queue is full; the caller then responds with 'busy'. */
    boolean submit(ReadTask task);

    /**
     * Submits a read for a client.
     *
     * @param reading returns the completion to run on the client's event loop
     * @param failed runs on that loop if the read or its completion fails
     * @return false if the queue is full; the caller then responds with 'busy'
     */
    default boolean submit(LoopReplies replies, Function<ReadScratch, Completion> reading, Completion failed) {
        return submit(scratch -> {
            Completion next = failed;
            try {
                next = reading.apply(scratch);
            } finally {
                replies.run(next.otherwise(failed::finish));
            }
        });
    }

    /** Offloads slow work that needs no disk. If the queue is full, runs it on the calling thread. */
    default void offload(Runnable work) {
        if (!submit(scratch -> work.run())) {
            work.run();
        }
    }

    /** Returns the number of queued reads; 0 if unknown. */
    default int waitingCount() {
        return 0;
    }

    /** Returns the queue capacity; 0 if unknown. */
    default int waitingMax() {
        return 0;
    }

    @Override
    void close();
}
