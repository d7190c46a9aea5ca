package io.ternmq;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends messages. A message is stored, as durably as its queue promises, when its receipt is there.
 *
 * <p>A topic that does not exist comes into being where the queue allows it.
 */
public interface Producer {

    /**
     * Sends and waits. What cannot be stored now is tried again, on other partitions, as often and as long as the producer's attempts and
     * timeout allow.
     *
     * @param message what to send
     * @return where it is
     * @throws InvalidRequestException when it can never be stored as it is
     * @throws UnavailableException    when it was not stored for now
     * @throws OutcomeUnknownException when it may or may not be stored
     */
    SendReceipt send(Message message);

    /**
     * Sends without waiting. Messages of one ordering group, or of one key where keys choose the partition, are stored in the order of the
     * calls of one thread. So none of them is tried again when it fails: later ones may be stored already.
     *
     * @param message what to send
     * @return completes when it is stored; fails as {@link #send(Message)} does
     */
    CompletableFuture<SendReceipt> sendAsync(Message message);

    /**
     * Sends without an answer: nobody learns when it is lost.
     *
     * @param message what to send
     */
    void sendOneWay(Message message);

    /**
     * Sends several messages of one topic to one partition, all or none, and waits.
     *
     * @param messages of one topic, without delays; at least one
     * @return where they are, in this order
     */
    List<SendReceipt> send(List<Message> messages);

    /**
     * As {@link #send(List)}, without waiting.
     *
     * @param messages of one topic, without delays; at least one
     * @return completes when all are stored
     */
    CompletableFuture<List<SendReceipt>> sendAsync(List<Message> messages);

    /**
     * Cancels a delayed message. On a producer from {@link TernMQ#joining}, the cancellation is part of that transaction: the
     * message is held back while the transaction is open, and stays scheduled if it rolls back.
     *
     * @param receipt of a message that was sent with a delay
     * @return whether the message was cancelled or already delivered
     * @throws IllegalArgumentException when the receipt is not of a delayed message
     * @throws BusyException            when another transaction that sent or cancelled the message is still open
     */
    default RecallResult recall(SendReceipt receipt) {
        String handle = receipt.recallHandle()
                .orElseThrow(() -> new IllegalArgumentException(
                        "receipt: of a message that is not recallable (expected: one that was sent with a delay)"));
        return recall(receipt.partition().topic(), handle);
    }

    /**
     * As {@link #recall(SendReceipt)}, by a handle that the application has stored, for example in the row of an order.
     *
     * @param topic  the topic of the message
     * @param handle the {@link SendReceipt#recallHandle} of the message
     * @return whether the message was cancelled or already delivered
     * @throws InvalidRequestException when the handle is malformed
     * @throws BusyException           when another transaction that sent or cancelled the message is still open
     */
    default RecallResult recall(String topic, String handle) {
        throw new UnsupportedException("recall on a " + getClass().getName() + " (expected: a producer of TernMQ)");
    }

    /**
     * Assigns a message its id and recall handle without sending it, so that they can be stored in a database
     * transaction and the message sent after the commit. A delay counts from this call. Performs no I/O.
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
