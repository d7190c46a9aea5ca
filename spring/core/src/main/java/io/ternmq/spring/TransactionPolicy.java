package io.ternmq.spring;

import io.ternmq.InvalidRequestException;
import io.ternmq.spi.CurrentTransaction;
import io.ternmq.spi.SendRoute;
import io.ternmq.spi.TransactionSource;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Routes a send or a cancellation by the thread's Spring transaction and a {@link TransactionMode}. Thread-safe.
 *
 * @param queue identifies the queue among those that a transaction sends to
 * @param dataSource the database of the queue or its outbox; never null in {@link TransactionMode#JOINED}
 * @param hasReactiveTransactions whether a thread without a transaction may be working for one nonetheless
 */
record TransactionPolicy(
        Object queue, TransactionMode mode, @Nullable Object dataSource, boolean hasReactiveTransactions)
        implements TransactionSource {

    private static final String REMEDY = "On PostgreSQL, MySQL or MariaDB, name the transaction's DataSource in"
            + " ternmq.data-source, or call TernMQBuilder.outbox. To accept that a crash or an outage loses it, set"
            + " ternmq.transactions=after-commit, or call template.inTransactions(AFTER_COMMIT)";

    TransactionPolicy withMode(TransactionMode newMode, @Nullable Object newDataSource) {
        return new TransactionPolicy(queue, newMode, newDataSource, hasReactiveTransactions);
    }

    TransactionPolicy withReactiveTransactions() {
        return new TransactionPolicy(queue, mode, dataSource, true);
    }

    @Override
    public @Nullable SendRoute route(Predicate<Object> canJoin) {
        if (mode == TransactionMode.IMMEDIATE) {
            return null;
        }
        TransactionScope scope = TransactionScope.current();
        CurrentTransaction transaction = scope == null ? null : new ScopeOperations(scope, queue);
        if (UnmanagedTransactions.isActive()) {
            return new SendRoute.Join(unmanagedDataSource(), transaction);
        }
        boolean joins = mode == TransactionMode.AUTO || mode == TransactionMode.JOINED;
        if (scope == null || transaction == null) {
            // In a completion callback, Spring still reports the finished transaction as active. A failure would reach
            // no caller there, so the outbox is used.
            if (TransactionSynchronizationManager.isActualTransactionActive()) {
                return new SendRoute.AfterCommit(null, joins);
            }
            requireNotReactive();
            return null;
        }
        boolean mayWrite =
                !scope.hasJoinedFinished() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
        Object source = mayWrite ? joinable(scope, canJoin) : null;
        if (source != null) {
            return new SendRoute.Join(source, transaction);
        }
        return mode == TransactionMode.PREPARED || (mode == TransactionMode.AUTO && mayWrite)
                ? new SendRoute.Prepare(transaction, REMEDY)
                : new SendRoute.AfterCommit(transaction, joins);
    }

    private Object unmanagedDataSource() {
        if (dataSource == null) {
            throw new InvalidRequestException("Spring does not manage a @DSTransactional transaction, so a message"
                    + " cannot wait for its commit. Use @Transactional, or a queue or an outbox in that database,"
                    + " or send after the method has returned");
        }
        return dataSource;
    }

    private void requireNotReactive() {
        if (hasReactiveTransactions && mode != TransactionMode.AFTER_COMMIT) {
            throw new InvalidRequestException(
                    "The application has a ReactiveTransactionManager. A message cannot be part"
                            + " of its transactions, and it is unknown whether one is open. Send in a blocking transaction, or"
                            + " regardless of any with template.inTransactions(IMMEDIATE) or ternmq.transactions=immediate");
        }
    }

    /** Returns null if the mode or the transaction's database rules joining out. */
    private @Nullable Object joinable(TransactionScope scope, Predicate<Object> canJoin) {
        Object source = mode == TransactionMode.AUTO ? scope.dataSource(dataSource) : dataSource;
        if (source == null || (mode == TransactionMode.AUTO && !canJoin.test(source))) {
            return null;
        }
        if (scope.mayBeFinished()) {
            throw new InvalidRequestException("A transactional method was called after a commit or rollback, and it is"
                    + " unknown whether it runs in a new transaction. Make the transaction manager a bean, or call"
                    + " addListener(new TransactionTracker()) on it");
        }
        return source;
    }
}
