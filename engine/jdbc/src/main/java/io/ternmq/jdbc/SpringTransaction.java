package io.ternmq.jdbc;

import io.ternmq.InvalidRequestException;
import java.sql.Connection;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Finds the connection of the transaction that Spring runs on this thread. Loaded only where Spring is. */
final class SpringTransaction {

    private SpringTransaction() {}

    /** @throws InvalidRequestException when none runs: any other connection would join nothing */
    static <T> T with(DataSource source, Joined.Use<T> use) {
        // Spring still hands out the finished transaction's connection here, and nothing would commit the write.
        if (TransactionSynchronizationManager.isActualTransactionActive()
                && !TransactionSynchronizationManager.isSynchronizationActive()) {
            throw new InvalidRequestException("joining a DataSource: its transaction has completed (expected: a call"
                    + " before the commit, a REQUIRES_NEW transaction, or a send that does not join)");
        }
        Connection connection = DataSourceUtils.getConnection(source);
        try {
            if (!DataSourceUtils.isConnectionTransactional(connection, source)) {
                throw new InvalidRequestException(
                        "joining a DataSource: no transaction of Spring runs on it (expected: a"
                                + " call within @Transactional, or within a TransactionTemplate)");
            }
            return use.of(connection);
        } finally {
            DataSourceUtils.releaseConnection(connection, source);
        }
    }
}
