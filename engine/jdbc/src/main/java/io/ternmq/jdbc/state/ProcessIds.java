package io.ternmq.jdbc.state;

import io.ternmq.UnavailableException;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.jdbc.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

/** Process ids. A marker in the id shows that a process can share the tables with this version. */
public final class ProcessIds {

    private static final int RANDOM_CHARS = 11;
    private static final int INSTANCE_CHARS_MAX = 40;

    /** Written from release 0.5 on, by a process that uses schema version 3. Release 0.5 looks for it too. */
    private static final String MARKER = "+rs";

    private static final String REMEDY =
            "upgrade them to 0.5 and restart them on the current schema, or stop them and wait 20 s";

    private ProcessIds() {}

    /** Returns a unique id, so that a restarted process is not mistaken for its predecessor. */
    public static String create(String instance) {
        String random = UUID.randomUUID().toString().replace("-", "").substring(0, RANDOM_CHARS);
        String name = instance.replaceAll("[^A-Za-z0-9_.-]", "_");
        String begin = name.isEmpty() ? "process" : name.substring(0, Math.min(name.length(), INSTANCE_CHARS_MAX));
        return begin + MARKER + random;
    }

    /**
     * Rejects running beside consumers that may ignore lanes, fair keys, expiry and retries for one group.
     *
     * @param table the table or view of the heartbeats
     * @throws UnavailableException naming those processes
     */
    public static void requireAllSupported(Connection connection, Dialect dialect, String table) throws SQLException {
        List<String> ids = unsupported(connection, dialect, table);
        if (!ids.isEmpty()) {
            throw new UnavailableException(describe(ids) + "; " + REMEDY);
        }
    }

    /** Reports such consumers that have started since. They accept every schema, so the queue cannot lock them out. */
    public static List<HealthProblem> problems(Connection connection, Dialect dialect) throws SQLException {
        List<String> ids = unsupported(connection, dialect, "$present");
        return ids.isEmpty()
                ? List.of()
                : List.of(ProblemKind.MIXED_VERSIONS.at("", describe(ids)).withRemedy(REMEDY));
    }

    private static String describe(List<String> ids) {
        return "the processes " + ids + " run a release before 0.5 or use an older schema, and could deliver"
                + " messages wrongly";
    }

    private static List<String> unsupported(Connection connection, Dialect dialect, String table) throws SQLException {
        String select = "SELECT id FROM " + table + " WHERE until > $now ORDER BY id";
        return dialect.query(connection, select, row -> row.getString(1)).stream()
                .filter(id -> !id.contains(MARKER))
                .toList();
    }
}
