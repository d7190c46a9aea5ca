package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** The operations of {@link MySqlDialect} that depend on the schema version. Each is specified by the same method of {@link Dialect}. */
interface MySqlLogWriter {

    default void begin(Connection connection) throws SQLException {}

    default void end(Connection connection) throws SQLException {}

    default void afterFailure(Connection connection) throws SQLException {}

    Map<Integer, AppendPosition> append(Connection connection, long log, List<PartitionMessage> messages)
            throws SQLException;

    int move(Connection connection, long log, List<DueMessage> messages) throws SQLException;
}
