package io.ternmq.broker.core;

import io.ternmq.log.ReadScratch;

/** A task that reads the log. */
@FunctionalInterface
public interface ReadTask {
    void run(ReadScratch scratch);
}
