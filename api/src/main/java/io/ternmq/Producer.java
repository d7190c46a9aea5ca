package io.ternmq;

import io.ternmq.spi.TransactionSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends messages. A receipt means that the message is stored with the configured durability.
 *
 * <p>A missing topic is created automatically if auto-creation is enabled.
 *
 * <p>A message with a key is stored after the messages with that key of all transactions that had committed when the
 * send began. If those still wait in an outbox or in the queue's database, the send waits for them, within its timeout.
 */
public interface Producer {

    /**
     * Sends a message and waits until it is stored. Transient failures are retried, on other partitions where
     * possible, within the producer's attempt limit and timeout.
     *
     * @param message the message
     * @return the receipt
     * @throws InvalidRequestException if the message is invalid
     * @throws UnavailableException if it was not stored and may be retried later
     * @throws OutcomeUnknownException if it may or may not have been stored
     */
    SendReceipt send(Message message);

    /**
     * Sends a message asynchronously. Messages that one thread sends with the same ordering group are stored in call
     * order. The same holds for messages with the same key, if keys select the partition. Such messages are retried in
     * that order. A send fails instead if a later message with its key may already be stored.
     *
     * @param message the message
     * @return a future that completes when the message is stored, or fails with the exceptions of
     *     {@link #send(Message)}
     */
    CompletableFuture<SendReceipt> sendAsync(Message message);

    /**
     * Sends a message without waiting for an acknowledgement (fire and forget). It may be lost silently.
     *
     * @param message the message
     */
    void sendOneWay(Message message);

    /**
     * Sends a batch and waits until it is stored. Each message goes to the partition of its ordering group or first key,
     * as if it were sent alone. Messages with neither go with the first message that has one.
     *
     * <p>A batch is stored atomically if it has at most one such key. With several, it is if their partitions share a
     * shard or a database, and it fits into one request: 4 MiB and 30,000 messages, unless the queue's settings allow
     * less. Otherwise each key's messages are, and a batch of which only some keys are stored fails with an
     * {@link OutcomeUnknownException}.
     *
     * @param messages at least one message, all for the same topic and none delayed
     * @return the receipts, in the same order
     */
    List<SendReceipt> send(List<Message> messages);

    /**
     * Like {@link #send(List)}, but asynchronous. It keeps its place among the asynchronous sends of each key.
     *
     * @param messages at least one message, all for the same topic and none delayed
     * @return a future that completes when all are stored
     */
    CompletableFuture<List<SendReceipt>> sendAsync(List<Message> messages);

    /**
     * Cancels a delayed message. On a producer from {@link TernMQ#joining}, the cancellation is part of the joined
     * transaction. The message is held back while the transaction is open, and stays scheduled if the transaction
     * rolls back.
     *
     * <p>A send that was retried after a lost response may have stored the message twice, unless its topic has a
     * deduplication window. The receipt cancels only the copy of the last attempt.
     *
     * @param receipt the receipt of a delayed message
     * @return whether the message was cancelled or already delivered
     * @throws IllegalArgumentException if the message was not delayed
     * @throws BusyException if another transaction that sent or cancelled the message is still open
     */
    default RecallResult recall(SendReceipt receipt) {
        String handle = receipt.recallHandle()
                .orElseThrow(() -> new IllegalArgumentException(
                        "receipt: of a message that is not recallable (expected: one that was sent with a delay)"));
        return recall(receipt.partition().topic(), handle);
    }

    /**
     * Like {@link #recall(SendReceipt)}, but takes a handle that the application has stored, for example in the
     * database row of an order.
     *
     * @param topic the topic of the message
     * @param handle the {@link SendReceipt#recallHandle} of the message
     * @return whether the message was cancelled or already delivered
     * @throws InvalidRequestException when the handle is malformed
     * @throws BusyException when another transaction that sent or cancelled the message is still open
     */
    default RecallResult recall(String topic, String handle) {
        throw new UnsupportedException("recall on a " + getClass().getName() + " (expected: a producer of TernMQ)");
    }

    /**
     * Cancels the pending {@linkplain Message#replacing keyed job} with this key. It needs the right to send to the
     * topic, and is retried like a send. On a producer from {@link TernMQ#joining}, it is part of the transaction.
     *
     * @param topic the topic of the job
     * @param jobKey the job key
     * @return {@link JobResult#CANCELLED} or {@link JobResult#NOT_PENDING}; {@link JobResult#DEFERRED} through an outbox
     * @throws UnsupportedException if the server has no keyed jobs
     * @throws BusyException if another transaction that has used the key is still open
     * @throws OutcomeUnknownException if the job may or may not have been cancelled
     */
    default JobResult cancel(String topic, String jobKey) {
        throw new UnsupportedException("cancel on a " + getClass().getName() + " (expected: a producer of TernMQ)");
    }

    /**
     * Returns a producer with the same settings, whose sends and cancellations are part of the calling thread's
     * transaction, or throw. In Spring, every {@link TernMQ} bean and its producers do that already. A receipt that is
     * returned before the commit is provisional: only its id, topic, recall handle and job result are reliable.
     *
     * @param source finds the transaction; replaces any that this producer follows
     * @return a view, which needs no closing
     */
    default Producer following(TransactionSource source) {
        throw new UnsupportedException(
                "following transactions on a " + getClass().getName() + " (expected: a producer of TernMQ)");
    }

    /**
     * Assigns a message its id and recall handle without sending it. The application can store the id and the handle
     * in a database transaction, and send the message after the commit. If the message has a delay, the delay counts
     * from this call. Performs no I/O.
     *
     * @param message the message to send later
     * @return the provisional receipt and the pending send
     */
    default ReservedSend reserve(Message message) {
        SendReceipt receipt =
                new SendReceipt(message.id().orElse(""), new Partition(message.topic(), "", -1), -1, Optional.empty());
        return new ReservedSend() {
            @Override
            public SendReceipt receipt() {
                return receipt;
            }

            @Override
            public SendReceipt send() {
                return Producer.this.send(message);
            }
        };
    }
}
