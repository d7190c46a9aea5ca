package io.ternmq.engine;

import io.ternmq.Lag;
import io.ternmq.OutboxMessages;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendReceipt;
import io.ternmq.admin.HealthProblem;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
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

    /** The receipt has neither a partition nor an offset. */
    SendReceipt send(OutgoingMessage message, Object resource);

    /** Returns whether a recall handle is from {@link #send}. */
    boolean hasIssued(String handle);

    /** Returns the handle of a delayed message that will be sent with this id and time. */
    Optional<String> recallHandle(String id, Instant deliverAt);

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
