package io.ternmq.engine;

import io.ternmq.Lag;
import io.ternmq.OutboxMessages;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendReceipt;
import io.ternmq.admin.HealthProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Joins the application's transactions on behalf of an engine that cannot. Thread-safe. The methods block, and a
 * {@code resource} is the transaction to join. Names are as the application wrote them.
 */
public interface TransactionOutbox extends AutoCloseable {
    /** The resource that makes the outbox begin and commit a transaction itself. */
    Object OWN_TRANSACTION = new Object();

    /** See {@link io.ternmq.TernMQ#canJoin}. */
    boolean canJoin(Object resource);

    /** Returns false while an outbox that opens on demand has not been needed. */
    default boolean isOpen() {
        return true;
    }

    /** Returns false if the database has turned out to be one that cannot hold an outbox. */
    default boolean isSupported() {
        return true;
    }

    /** Opens the outbox if necessary. Returns false if there is none, and none can be created. */
    default boolean tryOpen() {
        return true;
    }

    /** Stores messages in their order, or none if one is invalid. The receipts have neither a partition nor an offset. */
    List<SendReceipt> send(List<OutgoingMessage> messages, Object resource);

    /**
     * Tells when messages may go directly to the queue, because all that were committed with their keys before this
     * call have been relayed. The futures of a key complete in the order of the calls, on a thread that must not be
     * blocked. The caller may complete a future to give up.
     *
     * @param timeout how long to block while an existing outbox is being opened
     * @return null if they may go at once
     */
    @Nullable
    CompletableFuture<Void> whenRelayed(List<OutgoingMessage> messages, Duration timeout);

    /** Returns whether a recall handle is from {@link #send}. */
    boolean hasIssued(String handle);

    /** Returns the handle of a delayed message that will be sent with this id and time. */
    Optional<String> recallHandle(String topic, String id, Instant deliverAt);

    /** @param resource may be null only for a handle that this outbox has issued */
    RecallResult recall(String topic, String handle, @Nullable Object resource);

    /** See {@link Engine#once}. */
    boolean once(String group, StoredMessage message, Object resource);

    Lag lag();

    /** @param view returns a listed message as the application sees it */
    OutboxMessages messages(Function<StoredMessage, ReceivedMessage> view);

    /** Checks the outbox, and returns its problems. Blocks. */
    List<HealthProblem> problems();

    @Override
    void close();
}
