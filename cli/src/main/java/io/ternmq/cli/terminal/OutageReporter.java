package io.ternmq.cli.terminal;

import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;

/**
 * Reports an operation that is retried until it succeeds: one line on the first failure, one on recovery. Not
 * thread-safe.
 */
public final class OutageReporter {

    private static final long SECOND_NS = 1_000_000_000;

    private final Consumer<String> notices;
    private final NanoClock clock;
    private boolean failing;
    private long sinceNs;

    public OutageReporter(Consumer<String> notices, NanoClock clock) {
        this.notices = notices;
        this.clock = clock;
    }

    public void onFailure(String reason) {
        if (!failing) {
            failing = true;
            sinceNs = clock.nanoTime();
            notices.accept(reason + "; retrying until it succeeds");
        }
    }

    public void onSuccess() {
        if (failing) {
            notices.accept("recovered after " + elapsedSeconds() + " s");
            failing = false;
        }
    }

    /** Returns the seconds since the first failure; 0 if there is no outage. */
    public long elapsedSeconds() {
        return failing ? (clock.nanoTime() - sinceNs) / SECOND_NS : 0;
    }
}
