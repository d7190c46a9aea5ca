package io.ternmq.broker.core;

import io.ternmq.log.ReadScratch;

/** A task that reads the log. */
@FunctionalInterface
public interface ReadTask {
    /** Runs on a reader thread, with that thread's scratch buffers. */
    void run(ReadScratch scratch);
}
