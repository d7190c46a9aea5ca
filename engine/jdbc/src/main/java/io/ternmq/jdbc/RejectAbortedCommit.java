package io.ternmq.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Fails the commit of a transaction that PostgreSQL has aborted after an SQL error which the application caught. The
 * driver would report the rollback as a commit, and the message would be acknowledged. Loaded only if Spring is on the
 * class path.
 */
record RejectAbortedCommit(Connection connection) implements TransactionSynchronization {

    /** Applies to the thread's transaction, if there is one. Repeating it for one connection has no effect. */
    static void register(Connection connection) {
        if (SpringTransaction.isActive()) {
            TransactionSynchronizationManager.registerSynchronization(new RejectAbortedCommit(connection));
        }
    }

    /** Not a TransactionException, which Spring takes for a failed commit that needs no rollback. */
    @Override
    public void beforeCommit(boolean readOnly) {
        try {
            if (connection.isClosed()) { // under JTA, Spring returns the connection when it suspends the transaction
                return;
            }
            try (Statement probe = connection.createStatement()) {
                var _ = probe.execute("SELECT 1");
            }
        } catch (SQLException e) {
            throw new IllegalStateException(
                    "The transaction with once() cannot commit. If you catch an SQL error on PostgreSQL, roll back to"
                            + " a savepoint (propagation NESTED)",
                    e);
        }
    }
}
