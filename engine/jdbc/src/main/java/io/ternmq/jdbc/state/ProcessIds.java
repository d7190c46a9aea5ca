package io.ternmq.jdbc.state;

import io.ternmq.UnsupportedException;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

/** The ids of processes, which also tell whether a process is of a release that knows schema version 3. */
public final class ProcessIds {

    private static final int RANDOM_CHARS = 12;
    private static final int INSTANCE_CHARS_MAX = 40;

    /** Never occurs in the ids of previous releases. */
    private static final char SEPARATOR = '+';

    private ProcessIds() {}

    /** Returns a unique id, so that a restarted process is not mistaken for its predecessor. */
    public static String create(String instance) {
        String random = UUID.randomUUID().toString().replace("-", "").substring(0, RANDOM_CHARS);
        String name = instance.replaceAll("[^A-Za-z0-9_.-]", "_");
        String begin = name.isEmpty() ? "process" : name.substring(0, Math.min(name.length(), INSTANCE_CHARS_MAX));
        return begin + SEPARATOR + random;
    }

    /**
     * Rejects a feature that a running process would ignore.
     *
     * @throws UnsupportedException naming the processes of previous releases
     */
    public static void requireNoPreviousRelease(Connection connection, Dialect dialect, String feature)
            throws SQLException {
        String select = dialect.sql("SELECT id FROM $present WHERE until > $now ORDER BY id");
        List<String> previous = Statements.query(connection, select, row -> row.getString(1)).stream()
                .filter(id -> id.indexOf(SEPARATOR) < 0)
                .toList();
        if (!previous.isEmpty()) {
            throw new UnsupportedException(feature + ": the processes " + previous
                    + " run a previous release, which would ignore it (expected: all processes updated first)");
        }
    }
}
