package io.ternmq.bench.compare;

import java.io.IOException;

/** A server under test. */
interface Contender {
    /** Returns the name used in the results. */
    String name();

    /** Starts with an empty store and returns once clients can connect. */
    Server start(Flush flush) throws IOException, InterruptedException;
}
