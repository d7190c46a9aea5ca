package io.ternmq.jdbc.send;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;

/** The rows that a database queue has yet to move to its log. For the mover's session thread. */
public record MovedBacklog(WaitingKeys keys, DueMover mover) implements KeyBarrier.Backlog {

    /** Selects these rows for {@link WaitingKeys}. */
    public static final String CONDITION = "w.half IS NULL";

    @Override
    public List<WaitingKeys.Rows> find(Connection connection, Collection<String> wanted) throws SQLException {
        return keys.find(connection, wanted);
    }

    @Override
    public void hurry() {
        mover.scanNow();
    }
}
