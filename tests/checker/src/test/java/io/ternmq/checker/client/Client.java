package io.ternmq.checker.client;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A protocol's client, with as many retries as its users get by default. Thread-safe. */
public interface Client {
    /** The optional abilities of a client. */
    enum Feature {
        BATCHES,
        FILTERS,
        CANCELLATION,
        TRANSACTIONS,
        MESSAGE_IDS,
        /** The client's own retries never store a message twice. */
        IDEMPOTENCE,
        RETRIES
    }

    /**
     * The response to a send.
     *
     * @param offset -1 if the protocol does not tell
     * @param handle cancels a delayed message
     */
    record Receipt(String partition, long offset, String handle) {
        static final Receipt EMPTY = new Receipt("", -1, "");
    }

    /** What the application does after it has prepared a transactional message. */
    enum Decision {
        COMMIT,
        ROLLBACK,
        LEAVE_TO_CHECKER
    }

    /** The application's side of transactions. */
    interface Transactions {
        Decision afterPrepare(String body);

        /** Returns whether to commit. */
        boolean check(String body);
    }

    Set<Feature> features();

    /** Returns the fields that it sends. */
    Set<Field> fields();

    /** Returns what the exception says about the effect of the operation, according to the manual. */
    Outcome outcomeOf(Throwable failure);

    Receipt send(Outgoing message) throws Exception;

    /** Starts a consumer, which runs until the process ends. */
    void subscribe(Subscriber subscriber) throws Exception;

    /** Returns the lease of this client's unordered consumers, or zero if it hides leases from the application. */
    default Duration lease() {
        return Duration.ZERO;
    }

    default List<Receipt> sendBatch(List<Outgoing> messages) throws Exception {
        throw new UnsupportedOperationException();
    }

    default CompletableFuture<Receipt> sendAsync(Outgoing message) {
        throw new UnsupportedOperationException();
    }

    /** Returns OK if the message will never be delivered, and FAILED if it is too late. */
    default Outcome cancel(String topic, String handle) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Prepares the message, and then follows {@link Transactions#afterPrepare}. */
    default void transact(Outgoing message) throws Exception {
        throw new UnsupportedOperationException();
    }
}
