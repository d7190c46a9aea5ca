package io.ternmq.spring;

import io.ternmq.Message;
import io.ternmq.Transaction;
import io.ternmq.spi.CurrentTransaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Adds the operations of one queue's producers to a transaction's scope. For the transaction's thread. */
record ScopeOperations(TransactionScope scope, Object queue) implements CurrentTransaction {

    @Override
    public <T> CompletableFuture<T> newFuture(T provisional) {
        return scope.receipts().add(provisional);
    }

    @Override
    public <T> CompletableFuture<T> failedFuture(RuntimeException failure) {
        PendingReceipts.Receipt<T> failed = scope.receipts().failed(failure);
        scope.add(new PendingOperation.FailedSend(failure, failed));
        return failed;
    }

    @Override
    public <T> void addStored(List<Transaction> halves, T result, CompletableFuture<T> future) {
        scope.add(new PendingOperation.StoredSend<>(halves, result, future));
    }

    @Override
    public <T> void deferSend(List<Message> messages, Supplier<T> send, CompletableFuture<T> future) {
        scope.add(new PendingOperation.DeferredSend<>(queue, messages, send, future));
    }

    @Override
    public void deferRecall(String topic, String handle, Runnable recall) {
        defer(new CancellationToken(topic, handle), recall);
    }

    @Override
    public void deferCancel(String topic, String jobKey, Runnable cancel) {
        defer(CancellationToken.ofJob(topic, jobKey), cancel);
    }

    private void defer(CancellationToken token, Runnable cancel) {
        scope.add(new PendingOperation.DeferredCancellation(queue, token.toString(), cancel));
    }
}
