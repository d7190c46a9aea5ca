package io.ternmq.jdbc.topic;

import io.ternmq.jdbc.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** The rows of {@code tern_once} that record which dead letters need no more attention. */
public final class ResolvedMarks {

    /** The pseudo group id of these rows. */
    public static final int GROUP = 0;

    private ResolvedMarks() {}

    /** Returns false if the dead letter was resolved already. */
    public static boolean add(Connection connection, Dialect dialect, int part, long offset) throws SQLException {
        return add(connection, dialect, part, List.of(offset)) > 0;
    }

    /** Returns how many of the dead letters were not resolved yet. */
    public static int add(Connection connection, Dialect dialect, int part, List<Long> offsets) throws SQLException {
        String rows = String.join(", ", Collections.nCopies(offsets.size(), "(?, ?, ?, $now)"));
        return dialect.update(
                connection,
                dialect.ignoringDuplicates("INSERT INTO tern_once (grp, part, pos, since) VALUES " + rows),
                offsets.stream()
                        .flatMap(offset -> Stream.<Object>of(GROUP, part, offset))
                        .toArray());
    }

    /** Returns the offset of the first dead letter that is not resolved, or else the end offset. */
    public static long firstUnresolved(Connection connection, Dialect dialect, JdbcPartition part) throws SQLException {
        String marks = " FROM tern_once o WHERE o.grp = " + GROUP + " AND o.part = ? AND o.pos ";
        if (dialect.number(connection, "SELECT 1" + marks + "= ?", part.id(), part.begin())
                .isEmpty()) {
            return part.begin();
        }
        String firstGap = "SELECT o.pos + 1" + marks + ">= ? AND NOT EXISTS (SELECT 1 FROM tern_once n"
                + " WHERE n.grp = o.grp AND n.part = o.part AND n.pos = o.pos + 1) ORDER BY o.pos LIMIT 1";
        return dialect.number(connection, firstGap, part.id(), part.begin()).orElse(part.begin());
    }

    /** Deletes the old marks whose dead letters are gone. A dead letter that lost its mark would be held again. */
    public static void deleteUnused(Connection connection, Dialect dialect, long ageMs) throws SQLException {
        dialect.deleteUnlocked(
                connection,
                "tern_once",
                Dialect.ONCE_KEY,
                "grp = " + GROUP + " AND since < $now - " + ageMs + " AND NOT EXISTS (SELECT 1 FROM tern_part p"
                        + " WHERE p.id = tern_once.part AND " + JdbcPartition.BEGIN + " <= tern_once.pos)");
    }
}
