package io.ternmq.jdbc.admin;

import io.ternmq.jdbc.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;

/** The rows of {@code tern_once} that record which dead letters need no more attention. */
public final class ResolvedMarks {

    /** The pseudo group id of these rows. */
    static final int GROUP = 0;

    private ResolvedMarks() {}

    /** Returns false if the dead letter was resolved already. */
    public static boolean add(Connection connection, Dialect dialect, int part, long offset) throws SQLException {
        return dialect.insertIfAbsent(
                connection,
                "INSERT INTO tern_once (grp, part, pos, since) VALUES (?, ?, ?, $now)",
                GROUP,
                part,
                offset);
    }
}
