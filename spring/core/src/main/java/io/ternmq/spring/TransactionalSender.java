package io.ternmq.spring;

import io.ternmq.BodyConversionException;
import io.ternmq.BodyConverter;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.ReservedSend;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Applies a {@link TransactionMode} to sends and cancellations. Thread-safe.
 *
 * @param dataSource the database of the queue or its outbox; never null in {@link TransactionMode#JOINED}
 * @param converters the converters that serialize the bodies of deferred messages before the commit
 * @param lane for the messages that have none, and that {@code producer} does not send
 * @param hasReactiveTransactions whether a thread without a transaction may be working for one nonetheless
 */
record TransactionalSender(
        TernMQ queue,
        Producer producer,
        TransactionMode mode,
        @Nullable Object dataSource,
        List<BodyConverter> converters,
        @Nullable String lane,
        boolean hasReactiveTransactions) {

    TransactionalSender {
        converters = List.copyOf(converters);
    }

    TransactionalSender withProducer(Producer newProducer, @Nullable String newLane) {
        return new TransactionalSender(
                queue, newProducer, mode, dataSource, converters, newLane, hasReactiveTransactions);
    }

    TransactionalSender withMode(TransactionMode newMode, @Nullable Object newDataSource) {
        return new TransactionalSender(
                queue, producer, newMode, newDataSource, converters, lane, hasReactiveTransactions);
    }

    TransactionalSender withConverters(List<BodyConverter> newConverters) {
        return new TransactionalSender(queue, producer, mode, dataSource, newConverters, lane, hasReactiveTransactions);
    }

    TransactionalSender withReactiveTransactions() {
        return new TransactionalSender(queue, producer, mode, dataSource, converters, lane, true);
    }

    void send(Message message) {
        TransactionScope scope = scope();
        Producer joined = joined(scope);
        if (joined != null) {
            var _ = joined.send(inLane(message));
        } else if (scope == null) {
            var _ = sendNow(message);
        } else if (prepares(scope)) {
            scope.add(new PendingOperation.PreparedSend(prepare(message), new CompletableFuture<>()));
        } else {
            Message written = withWrittenBody(message);
            if (written.job().isPresent()) {
                var _ = producer.reserve(written); // rejects an invalid job before the commit
            }
            scope.add(new PendingOperation.DeferredSend(
                    queue, written, () -> sendNow(written), new CompletableFuture<>()));
        }
    }

    CompletableFuture<SendReceipt> sendAsync(Message message) {
        TransactionScope scope = scope();
        if (scope == null) {
            Producer joined = joined(null);
            if (joined != null) {
                // Nothing could veto an unmanaged transaction's commit, so a failure must reach the caller now.
                return CompletableFuture.completedFuture(joined.send(inLane(message)));
            }
            return callbackOutbox().isPresent()
                    ? CompletableFuture.supplyAsync(() -> sendNow(message), Runnable::run)
                    : producer.sendAsync(message);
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
        TransactionScope scope = scope();
        if (scope != null) {
            return sendWithReceipt(scope, message).join();
        }
        Producer joined = joined(null);
        return joined != null ? joined.send(inLane(message)) : sendNow(message);
    }

    private CompletableFuture<SendReceipt> sendWithReceipt(TransactionScope scope, Message message) {
        CompletableFuture<SendReceipt> receipt;
        Producer joined = joined(scope);
        if (joined != null) {
            SendReceipt stored = joined.send(inLane(message));
            receipt = scope.receipts().add(stored);
            scope.add(new PendingOperation.JoinedSend(stored, receipt));
        } else if (prepares(scope)) {
            Transaction half = prepare(message);
            receipt = scope.receipts().add(half.receipt());
            scope.add(new PendingOperation.PreparedSend(half, receipt));
        } else {
            Message written = withWrittenBody(message);
            ReservedSend reserved = callbackOutbox()
                    .filter(outbox -> scope.hasJoinedFinished())
                    .map(outbox -> outbox.reserve(inLane(written)))
                    .orElseGet(() -> producer.reserve(written));
            receipt = scope.receipts().add(reserved.receipt());
            scope.add(new PendingOperation.DeferredSend(queue, written, reserved::send, receipt));
        }
        return receipt;
    }

    void cancel(CancellationToken token) {
        TransactionScope scope = scope();
        Producer joined = joined(scope);
        // Through the outbox, a cancellation stays behind the send that the transaction has just committed.
        Runnable recall = () ->
                token.cancelWith(joined != null ? joined : callbackOutbox().orElse(queue));
        if (scope == null || joined != null) {
            recall.run();
        } else {
            scope.add(new PendingOperation.DeferredCancellation(queue, token.toString(), recall));
        }
    }

    private SendReceipt sendNow(Message message) {
        Optional<Producer> outbox = callbackOutbox();
        if (outbox.isPresent()) {
            try {
                return outbox.get().send(inLane(message));
            } catch (TernMQException e) {
                LoggerFactory.getLogger(TransactionalSender.class)
                        .warn(
                                "Sending to '{}' directly, because the outbox has failed: {}",
                                message.topic(),
                                e.toString());
            }
        }
        return producer.send(message);
    }

    /**
     * Returns the outbox for a send from a completion callback, whose failure would reach no caller. Spring still
     * reports the finished transaction as active there.
     */
    private Optional<Producer> callbackOutbox() {
        boolean joins = mode == TransactionMode.AUTO || mode == TransactionMode.JOINED;
        return joins && TransactionSynchronizationManager.isActualTransactionActive()
                ? queue.outboxProducer()
                : Optional.empty();
    }

    private Message inLane(Message message) {
        return lane == null || message.lane().isPresent() ? message : message.lane(lane);
    }

    private @Nullable TransactionScope scope() {
        if (mode == TransactionMode.IMMEDIATE) {
            return null;
        }
        if (hasReactiveTransactions
                && mode != TransactionMode.AFTER_COMMIT
                && !TransactionSynchronizationManager.isActualTransactionActive()
                && !UnmanagedTransactions.isActive()) {
            throw new InvalidRequestException(
                    "The application has a ReactiveTransactionManager. A message cannot be part"
                            + " of its transactions, and it is unknown whether one is open. Send in a blocking transaction, or"
                            + " regardless of any with template.inTransactions(IMMEDIATE) or ternmq.transactions=immediate");
        }
        return TransactionScope.current();
    }

    private static boolean mayWrite(TransactionScope scope) {
        return !scope.hasJoinedFinished() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    private boolean prepares(TransactionScope scope) {
        return mode == TransactionMode.PREPARED || (mode == TransactionMode.AUTO && mayWrite(scope));
    }

    private Transaction prepare(Message message) {
        try {
            return queue.prepare(inLane(message));
        } catch (IllegalStateException noChecker) {
            if (mode != TransactionMode.AUTO) {
                throw noChecker;
            }
            throw new InvalidRequestException(
                    "A message to '" + message.topic()
                            + "' cannot be part of this transaction, because neither the queue nor"
                            + " an outbox is in its database. On PostgreSQL, MySQL or MariaDB, name the transaction's"
                            + " DataSource in ternmq.data-source, or call TernMQBuilder.outbox. Otherwise add a"
                            + " TransactionChecker. To accept that a crash or an outage loses the message, set"
                            + " ternmq.transactions=after-commit, or call template.inTransactions(AFTER_COMMIT)",
                    noChecker);
        }
    }

    /** Returns a producer that writes within the transaction, or null if the mode or the transaction rules that out. */
    private @Nullable Producer joined(@Nullable TransactionScope scope) {
        if (mode != TransactionMode.IMMEDIATE && UnmanagedTransactions.isActive()) {
            if (dataSource == null) {
                throw new InvalidRequestException("Spring does not manage a @DSTransactional transaction, so a message"
                        + " cannot wait for its commit. Use @Transactional, or a queue or an outbox in that database,"
                        + " or send after the method has returned");
            }
            return queue.joining(dataSource);
        }
        if (scope == null || !mayWrite(scope)) {
            return null;
        }
        Object source = mode == TransactionMode.AUTO ? scope.dataSource(dataSource) : dataSource;
        if (source == null || (mode == TransactionMode.AUTO && !queue.canJoin(source))) {
            return null;
        }
        if (scope.mayBeFinished()) {
            throw new InvalidRequestException("A transactional method was called after a commit or rollback, and it is"
                    + " unknown whether it runs in a new transaction. Make the transaction manager a bean, or call"
                    + " addListener(new TransactionTracker()) on it");
        }
        return queue.joining(source);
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
