package io.ternmq.spring;

import io.ternmq.BodyConversionException;
import io.ternmq.BodyConverter;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.ReservedSend;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.Transaction;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Applies a {@link TransactionMode} to sends and cancellations. Thread-safe.
 *
 * @param dataSource the database of the queue, in {@link TransactionMode#JOINED}
 * @param converters the converters that serialize the bodies of deferred messages before the commit
 */
record TransactionalSender(
        TernMQ queue,
        Producer producer,
        TransactionMode mode,
        @Nullable Object dataSource,
        List<BodyConverter> converters,
        LossWarnings warnings) {

    TransactionalSender {
        converters = List.copyOf(converters);
    }

    void send(Message message) {
        warnings.onSend(message.topic());
        TransactionScope scope = scope();
        Producer joined = joined(scope);
        if (scope == null || joined != null) {
            SendReceipt unused = (joined != null ? joined : producer).send(message);
        } else if (mode == TransactionMode.PREPARED) {
            scope.add(new PendingOperation.PreparedSend(queue.prepare(message), new CompletableFuture<>()));
        } else {
            warnings.onDeferredSend(message.topic());
            Message written = withWrittenBody(message);
            if (written.job().isPresent()) {
                ReservedSend unused = producer.reserve(written); // rejects an invalid job before the commit
            }
            scope.add(new PendingOperation.DeferredSend(
                    queue, written, () -> producer.send(written), new CompletableFuture<>()));
        }
    }

    CompletableFuture<SendReceipt> sendAsync(Message message) {
        warnings.onSend(message.topic());
        TransactionScope scope = scope();
        if (scope == null) {
            Producer joined = joined(null);
            // Nothing could veto an unmanaged transaction's commit, so a failure must reach the caller now.
            return joined == null
                    ? producer.sendAsync(message)
                    : CompletableFuture.completedFuture(joined.send(message));
        }
        try {
            return sendWithReceipt(scope, message);
        } catch (RuntimeException e) { // also catches exceptions from interceptors and converters
            PendingReceipts.Receipt<SendReceipt> failed = scope.receipts().failed(e);
            scope.add(new PendingOperation.FailedSend(e, failed));
            return failed;
        }
    }

    /** Returns the receipt, which is provisional within a transaction. */
    SendReceipt sendForReceipt(Message message) {
        warnings.onSend(message.topic());
        TransactionScope scope = scope();
        return scope == null
                ? Objects.requireNonNullElse(joined(null), producer).send(message)
                : sendWithReceipt(scope, message).join();
    }

    private CompletableFuture<SendReceipt> sendWithReceipt(TransactionScope scope, Message message) {
        CompletableFuture<SendReceipt> receipt;
        Producer joined = joined(scope);
        if (joined != null) {
            SendReceipt stored = joined.send(message);
            receipt = scope.receipts().add(stored);
            scope.add(new PendingOperation.JoinedSend(stored, receipt));
        } else if (mode == TransactionMode.PREPARED) {
            Transaction half = queue.prepare(message);
            receipt = scope.receipts().add(half.receipt());
            scope.add(new PendingOperation.PreparedSend(half, receipt));
        } else {
            warnings.onDeferredSend(message.topic());
            Message written = withWrittenBody(message);
            ReservedSend reserved = producer.reserve(written);
            receipt = scope.receipts().add(reserved.receipt());
            scope.add(new PendingOperation.DeferredSend(queue, written, reserved::send, receipt));
        }
        return receipt;
    }

    void cancel(CancellationToken token) {
        TransactionScope scope = scope();
        Producer joined = joined(scope);
        Runnable recall = () -> token.cancelWith(joined != null ? joined : queue);
        if (scope == null || joined != null) {
            recall.run();
        } else {
            scope.add(new PendingOperation.DeferredCancellation(queue, token.toString(), recall));
        }
    }

    private @Nullable TransactionScope scope() {
        return mode == TransactionMode.IMMEDIATE ? null : TransactionScope.current();
    }

    /** Returns a producer that writes within the transaction, or null if the mode or the transaction rules that out. */
    private @Nullable Producer joined(@Nullable TransactionScope scope) {
        if (mode != TransactionMode.IMMEDIATE && UnmanagedTransactions.isActive()) {
            if (dataSource == null) {
                throw new InvalidRequestException("Spring does not manage a @DSTransactional transaction, so a message"
                        + " cannot wait for its commit. Use @Transactional, or ternmq.transactions=joined with a queue"
                        + " in that database, or send after the method has returned");
            }
            return queue.joining(dataSource);
        }
        if (dataSource == null
                || scope == null
                || scope.hasJoinedFinished()
                || TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            return null;
        }
        if (scope.mayBeFinished()) {
            throw new InvalidRequestException("A transactional method was called after a commit or rollback, and it is"
                    + " unknown whether it runs in a new transaction. Make the transaction manager a bean, or call"
                    + " addListener(new TransactionTracker()) on it");
        }
        return queue.joining(dataSource);
    }

    private Message withWrittenBody(Message message) {
        Object body = message.body();
        if (body instanceof byte[] bytes) {
            return message.body(bytes.clone()); // the caller may reuse its buffer before the commit
        }
        if (body instanceof String) {
            return message;
        }
        return converters.stream()
                .filter(converter -> converter.converts(body.getClass()))
                .findFirst()
                .map(converter -> message.body(write(body, converter)))
                .orElse(message);
    }

    private static byte[] write(Object body, BodyConverter converter) {
        try {
            return converter.write(body);
        } catch (Exception e) {
            throw new BodyConversionException("a body of " + body.getClass().getName() + " could not be written", e);
        }
    }
}
