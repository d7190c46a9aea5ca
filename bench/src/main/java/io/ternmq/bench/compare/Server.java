package io.ternmq.bench.compare;

import io.ternmq.bench.measure.ProcessGroup;

/** A running server. Closing it stops all its processes. */
interface Server extends AutoCloseable {
    ProcessGroup processes();

    /** Returns the start time of its first process, in epoch milliseconds. */
    long startMs();

    /** Kills the server, simulating a crash. */
    void kill() throws InterruptedException;

    @Override
    void close();
}
