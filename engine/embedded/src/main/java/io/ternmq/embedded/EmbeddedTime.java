package io.ternmq.embedded;

import io.ternmq.engine.Engine.Scheduled;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/** The clock and timer of an embedded queue. Tests can supply a manual clock. Thread-safe. */
public interface EmbeddedTime extends NanoClock {

    /** Returns the wall clock that the shard uses. */
    EpochClock clock();

    /** Returns monotonic nanoseconds; only differences are meaningful. */
    @Override
    long nanoTime();

    /** See {@link io.ternmq.engine.Engine#schedule}. */
    Scheduled schedule(Duration delay, Runnable task);

    /**
     * Bounds a long poll in real time, so that it ends even if this clock stands still.
     *
     * @param none the result for {@code waiting} if no messages arrive in time
     */
    default <T> void limit(CompletableFuture<T> waiting, T none, Duration wait) {}

    /**
     * Returns the duration to request for something that a group member renews periodically, such as a lease; see
     * {@link io.ternmq.engine.Engine#renewable}.
     *
     */
    default Duration renewable(Duration usual) {
        return usual;
    }

    /**
     * Called on a handler's thread when the handler starts.
     *
     * @return an action to run once the outcome of the messages has been submitted to the shard
     */
    default Runnable handling() {
        return () -> {};
    }

    /**
     * Registers the action to run after this clock is advanced.
     *
     * @param wake makes the shard process everything that is due, and blocks until the shard has finished
     */
    void attach(Runnable wake);

    /** Stops running scheduled tasks. */
    void close();
}
