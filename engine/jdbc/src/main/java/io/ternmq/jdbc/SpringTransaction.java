package io.ternmq.jdbc;

import static org.springframework.transaction.support.TransactionSynchronizationManager.getResource;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isActualTransactionActive;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isSynchronizationActive;

import io.ternmq.InvalidRequestException;
import io.ternmq.jdbc.sql.Session;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Finds the connection of the current thread's Spring transaction. Loaded only if Spring is on the class path. */
final class SpringTransaction {

    /**
     * The key under which {@code ternmq-spring} binds a resource to the transaction. As a BooleanSupplier, the
     * resource tells whether the transaction can still commit a write. As a Predicate, it tells whether the transaction
     * commits the connection of a DataSource.
     */
    private static final String SCOPE = "io.ternmq.spring.TransactionScope";

    private SpringTransaction() {}

    static boolean isActive() {
        return isActualTransactionActive() && isSynchronizationActive();
    }

    /**
     * Runs an action on the connection of the current Spring transaction. The checks are needed because Spring also
     * returns connections that it will never commit: in the callbacks of a completed transaction, and under the
     * propagations {@code SUPPORTS} and {@code NOT_SUPPORTED}.
     *
     * @param isOfQueue chooses among several connections of the transaction
     * @throws InvalidRequestException unless a transaction is open
     */
    static <T> T with(DataSource source, Session.Work<Boolean> isOfQueue, Session.Work<T> action) throws SQLException {
        if (isSynchronizationActive() && !isActualTransactionActive()) {
            throw noTransaction();
        }
        if (hasCompleted()) {
            throw new InvalidRequestException("joining a DataSource: its transaction has completed; send before the"
                    + " commit, in a REQUIRES_NEW transaction, or without joining");
        }
        List<DataSource> candidates = committedSources(source);
        if (candidates.isEmpty()) {
            throw noTransaction();
        }
        for (DataSource candidate : candidates.subList(1, candidates.size())) {
            if (on(candidate, isOfQueue)) {
                return on(candidate, action);
            }
        }
        return on(candidates.get(0), action);
    }

    /**
     * Returns the given source if the transaction commits its connection, and otherwise those that it does commit.
     * The queue's DataSource and the transaction manager's often differ, because one wraps or routes to the other.
     */
    private static List<DataSource> committedSources(DataSource source) {
        List<DataSource> bound = TransactionSynchronizationManager.getResourceMap().keySet().stream()
                .filter(DataSource.class::isInstance)
                .map(DataSource.class::cast)
                .toList();
        // JTA binds no connection before the first statement
        Predicate<Object> commits = scopeOr(each -> bound.isEmpty() || getResource(each) != null);
        return commits.test(source)
                ? List.of(source)
                : bound.stream().filter(commits).toList();
    }

    @SuppressWarnings("unchecked") // see SCOPE
    private static Predicate<Object> scopeOr(Predicate<Object> other) {
        return getResource(SCOPE) instanceof Predicate<?> scope ? (Predicate<Object>) scope : other;
    }

    private static <T> T on(DataSource source, Session.Work<T> action) throws SQLException {
        Connection connection = DataSourceUtils.getConnection(source);
        try {
            if (!DataSourceUtils.isConnectionTransactional(connection, source)) {
                throw noTransaction();
            }
            return action.run(connection);
        } finally {
            DataSourceUtils.releaseConnection(connection, source);
        }
    }

    private static InvalidRequestException noTransaction() {
        return new InvalidRequestException("joining a DataSource: no transaction of Spring runs on it; call"
                + " within @Transactional or a TransactionTemplate, whose manager exposes a JDBC connection");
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
