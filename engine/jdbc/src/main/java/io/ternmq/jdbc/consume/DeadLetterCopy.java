package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.sql.AppendPosition;
import java.sql.Connection;
import java.sql.SQLException;

/** Where a dead letter was stored. Its original may be acknowledged only by a database that still has it. */
public record DeadLetterCopy(int part, AppendPosition position) {

    /** @throws io.ternmq.LeaseLostException if a failover has lost the dead letter */
    public void requireNotLost(Connection connection, LogTableReader log) throws SQLException {
        log.requireNotLost(connection, part, position.first(), storedMs -> storedMs == position.storedMs());
    }
}
