package io.ternmq.jdbc;

import io.ternmq.Message;
import io.ternmq.TernMQException;
import io.ternmq.Transaction;
import io.ternmq.spi.CurrentTransaction;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The prepared messages of one JTA transaction. Thread-safe, because a timeout ends it on another thread. */
final class JtaHalfMessages implements CurrentTransaction, Synchronization {

    private static final Logger LOG = LoggerFactory.getLogger(JtaHalfMessages.class);

    private final TransactionSynchronizationRegistry registry;
    private final List<Transaction> open = new ArrayList<>();
    private @Nullable Integer outcome;

    JtaHalfMessages(TransactionSynchronizationRegistry registry) {
        this.registry = registry;
    }

    @Override
    public <T> CompletableFuture<T> newFuture(T provisional) {
        return new CompletableFuture<>();
    }

    @Override
    public <T> CompletableFuture<T> failedFuture(RuntimeException failure) {
        registry.setRollbackOnly();
        return CompletableFuture.failedFuture(failure);
    }

    @Override
    public synchronized <T> void addStored(List<Transaction> halves, T result, CompletableFuture<T> future) {
        open.addAll(halves);
        future.complete(result);
        if (outcome != null) { // it has timed out during the send
            afterCompletion(outcome);
        }
    }

    @Override
    public void beforeCompletion() {}

    @Override
    public synchronized void afterCompletion(int status) {
        outcome = status;
        for (Transaction half : open) {
            try {
                switch (status) {
                    case Status.STATUS_COMMITTED -> half.commit();
                    case Status.STATUS_ROLLEDBACK -> half.rollback();
                    default -> leaveToChecker(half, "the outcome of its transaction is unknown");
                }
            } catch (TernMQException e) {
                leaveToChecker(half, e.toString());
            }
        }
        open.clear();
    }

    private static void leaveToChecker(Transaction half, String reason) {
        LOG.warn(
                "Leaving message {} to the transaction checker: {}",
                half.receipt().id(),
                reason);
        half.leaveToChecker();
    }

    @Override
    public <T> void deferSend(List<Message> messages, Supplier<T> send, CompletableFuture<T> future) {
        throw nothingIsDeferred();
    }

    @Override
    public void deferRecall(String topic, String handle, Runnable recall) {
        throw nothingIsDeferred();
    }

    @Override
    public void deferCancel(String topic, String jobKey, Runnable cancel) {
        throw nothingIsDeferred();
    }

    private static IllegalStateException nothingIsDeferred() {
        return new IllegalStateException("a route that prepares its messages defers nothing");
    }
}
