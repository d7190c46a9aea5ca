package io.ternmq;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Receives messages on demand, like RocketMQ's simple consumer. Each message is leased: it is invisible to other
 * members until it is acknowledged or the lease expires.
 * <pre>{@code
 * for (Lease lease : receiver.receive(16, Duration.ofSeconds(30))) {
 *     charge(lease.message());
 *     lease.ack();
 * }
 * }</pre>
 */
public interface Receiver extends AutoCloseable {

    /** How long {@link #receive(int, Duration)} waits for the first message. */
    Duration WAIT = Duration.ofSeconds(15);

    /**
     * Receives messages, waiting up to {@link #WAIT} for the first.
     *
     * @param countMax the maximum number of messages, 1 to 32
     * @param invisible the invisible time (visibility timeout), 10 s to 3 h
     * @return the leases; empty on timeout
     */
    default List<Lease> receive(int countMax, Duration invisible) {
        return receive(countMax, invisible, WAIT);
    }

    /**
     * Receives messages.
     *
     * @param countMax the maximum number of messages, 1 to 32
     * @param invisible the invisible time (visibility timeout), 10 s to 3 h
     * @param wait how long to wait for the first message; zero to return immediately
     * @return the leases; empty on timeout
     */
    List<Lease> receive(int countMax, Duration invisible, Duration wait);

    /**
     * Like {@link #receive(int, Duration, Duration)}, but asynchronous.
     *
     * @param countMax the maximum number of messages, 1 to 32
     * @param invisible the invisible time (visibility timeout), 10 s to 3 h
     * @param wait how long to wait for the first message; zero to return immediately
     * @return a future of the leases; the list is empty on timeout
     */
    CompletableFuture<List<Lease>> receiveAsync(int countMax, Duration invisible, Duration wait);

    /** Stops receiving. Outstanding leases stay in effect until they expire. */
    @Override
    void close();
}
