package io.ternmq.spi;

import io.ternmq.Message;
import io.ternmq.Transaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A transaction of the application, which finishes a producer's operations once its outcome is known. It runs them in
 * the order of the calls. A rollback drops them, and cancels their futures. Called on the transaction's thread.
 */
public interface CurrentTransaction {

    /**
     * Creates the future of an asynchronous send.
     *
     * @param provisional completes the future if the transaction's own thread waits for it, which would never end
     * @param <T> the result of the send
     * @return an incomplete future
     */
    <T> CompletableFuture<T> newFuture(T provisional);

    /**
     * Creates the future of an asynchronous send that has failed. If the caller ignores it, the commit must fail.
     *
     * @param failure the cause
     * @param <T> the result of the send
     * @return a failed future
     */
    <T> CompletableFuture<T> failedFuture(RuntimeException failure);

    /**
     * Adds a send whose messages are stored already.
     *
     * @param halves end as the transaction does; empty if the messages have joined it
     * @param result completes the future after the commit
     * @param future the send's future
     * @param <T> the result of the send
     */
    <T> void addStored(List<Transaction> halves, T result, CompletableFuture<T> future);

    /**
     * Adds a send that runs after the commit.
     *
     * @param messages what is not sent if it fails
     * @param send blocks, and throws if it fails
     * @param future gets the outcome
     * @param <T> the result of the send
     */
    <T> void deferSend(List<Message> messages, Supplier<T> send, CompletableFuture<T> future);

    /**
     * Adds the cancellation of a delayed message, which runs after the commit.
     *
     * @param topic the topic of the message
     * @param handle its recall handle
     * @param recall blocks, and throws if it fails
     */
    void deferRecall(String topic, String handle, Runnable recall);

    /**
     * Adds the cancellation of a keyed job, which runs after the commit.
     *
     * @param topic the topic of the job
     * @param jobKey the job key
     * @param cancel blocks, and throws if it fails
     */
    void deferCancel(String topic, String jobKey, Runnable cancel);
}
