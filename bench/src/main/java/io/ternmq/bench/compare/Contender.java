package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A server under test. */
interface Contender {
    /** Returns the name used in the results. */
    String name();

    /** Starts with an empty store and returns once clients can connect. */
    Server start(Flush flush) throws IOException, InterruptedException;

    /** Returns the files and directories needed to run the server. */
    List<Path> distribution();
}
