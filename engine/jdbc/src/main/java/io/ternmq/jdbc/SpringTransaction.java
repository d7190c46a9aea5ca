package io.ternmq.jdbc;

import static org.springframework.transaction.support.TransactionSynchronizationManager.getResource;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isActualTransactionActive;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isSynchronizationActive;

import io.ternmq.InvalidRequestException;
import java.sql.Connection;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DataSourceUtils;

/** Finds the connection of the current thread's Spring transaction. Loaded only if Spring is on the class path. */
final class SpringTransaction {

    /**
     * The key under which {@code ternmq-spring} binds a resource to the transaction. The resource is a BooleanSupplier
     * that tells whether the transaction can still commit a write.
     */
    private static final String SCOPE = "io.ternmq.spring.TransactionScope";

    private SpringTransaction() {}

    /**
     * Runs an action on the connection of the current Spring transaction. The checks are needed because Spring also
     * returns connections that it will never commit: in the callbacks of a completed transaction, and under the
     * propagations {@code SUPPORTS} and {@code NOT_SUPPORTED}.
     *
     * @throws InvalidRequestException unless a transaction is open on the data source
     */
    static <T> T with(DataSource source, Function<Connection, T> action) {
        if (isSynchronizationActive() && !isActualTransactionActive()) {
            throw noTransaction();
        }
        if (hasCompleted()) {
            throw new InvalidRequestException("joining a DataSource: its transaction has completed (expected: a call"
                    + " before the commit, a REQUIRES_NEW transaction, or a send that does not join)");
        }
        Connection connection = DataSourceUtils.getConnection(source);
        try {
            if (!DataSourceUtils.isConnectionTransactional(connection, source)) {
                throw noTransaction();
            }
            return action.apply(connection);
        } finally {
            DataSourceUtils.releaseConnection(connection, source);
        }
    }

    private static InvalidRequestException noTransaction() {
        return new InvalidRequestException("joining a DataSource: no transaction of Spring runs on it (expected: a"
                + " call within @Transactional, or within a TransactionTemplate)");
    }

    private static boolean hasCompleted() {
        if (getResource(SCOPE) instanceof BooleanSupplier isOpen) {
            return !isOpen.getAsBoolean();
        }
        return isActualTransactionActive() && (!isSynchronizationActive() || isCalledFromAfterCommit());
    }

    /**
     * Returns whether the caller runs in an afterCommit callback. Spring has no API that tells this, so the innermost
     * stack frame of Spring's transaction classes is inspected.
     */
    private static boolean isCalledFromAfterCommit() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(
                                frame -> frame.getClassName().startsWith("org.springframework.transaction."))
                        .findFirst())
                .filter(frame -> frame.getMethodName().equals("invokeAfterCommit"))
                .isPresent();
    }
}
