package io.ternmq.jdbc.state;

import io.ternmq.UnsupportedException;
import io.ternmq.jdbc.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Process ids. An id also encodes whether its process supports schema version 3, whether it uses that version, and
 * whether it runs at least release 0.4 or 0.5.
 */
public final class ProcessIds {

    private static final int RANDOM_CHARS = 11;
    private static final int INSTANCE_CHARS_MAX = 40;

    /** The separators in an id. Neither occurs in the ids of previous releases. */
    private static final char VERSION_3 = '+';

    private static final char OLD_SCHEMA = '~';

    /** Follows the separator since release 0.4. Older releases have a hexadecimal digit there. */
    private static final char RELEASE_4 = 'r';

    /** Follows {@link #RELEASE_4} since release 0.5. */
    private static final char RELEASE_5 = 's';

    private ProcessIds() {}

    /** Returns a unique id, so that a restarted process is not mistaken for its predecessor. */
    public static String create(String instance, Dialect dialect) {
        String random = UUID.randomUUID().toString().replace("-", "").substring(0, RANDOM_CHARS);
        String name = instance.replaceAll("[^A-Za-z0-9_.-]", "_");
        String begin = name.isEmpty() ? "process" : name.substring(0, Math.min(name.length(), INSTANCE_CHARS_MAX));
        return begin + (dialect.version() >= 3 ? VERSION_3 : OLD_SCHEMA) + RELEASE_4 + RELEASE_5 + random;
    }

    /**
     * Rejects a feature if any running process has an older TernMQ release, which would ignore the feature.
     *
     * @throws UnsupportedException naming those processes
     */
    public static void requireNoPreviousRelease(Connection connection, Dialect dialect, String feature)
            throws SQLException {
        List<String> previous = running(connection, dialect)
                .filter(id -> id.indexOf(VERSION_3) < 0 && id.indexOf(OLD_SCHEMA) < 0)
                .toList();
        if (!previous.isEmpty()) {
            throw new UnsupportedException(feature + ": the processes " + previous
                    + " run a previous release, which would ignore it; update all processes first");
        }
    }

    /**
     * Rejects a feature unless this process and all running ones use schema version 3.
     *
     * @throws UnsupportedException naming the old schema version, or the processes that would ignore the feature
     */
    public static void requireAllOnVersion3(Connection connection, Dialect dialect, String feature)
            throws SQLException {
        dialect.requireVersion3(feature);
        List<String> behind = running(connection, dialect)
                .filter(id -> id.indexOf(VERSION_3) < 0)
                .toList();
        if (!behind.isEmpty()) {
            throw new UnsupportedException(feature + ": the processes " + behind
                    + " run a previous release or use an older schema version, and would ignore it;"
                    + " update each, or restart it if it started before the schema was upgraded");
        }
    }

    /**
     * Rejects a feature of release 0.4 unless this process and all running ones have it, and use schema version 3.
     *
     * @throws UnsupportedException naming the old schema version, or the processes that would ignore the feature
     */
    public static void requireAllOnRelease4(Connection connection, Dialect dialect, String feature)
            throws SQLException {
        requireAllOnVersion3(connection, dialect, feature);
        requireNone(beforeRelease4(connection, dialect), feature);
    }

    /** Returns the running processes of releases before 0.4, whatever their schema version. */
    public static List<String> beforeRelease4(Connection connection, Dialect dialect) throws SQLException {
        return running(connection, dialect).filter(ProcessIds::isBeforeRelease4).toList();
    }

    public static boolean isBeforeRelease4(String id) {
        return !id.contains("" + VERSION_3 + RELEASE_4) && !id.contains("" + OLD_SCHEMA + RELEASE_4);
    }

    public static boolean areAllOnRelease5(Connection connection, Dialect dialect) throws SQLException {
        String mark = "" + RELEASE_4 + RELEASE_5;
        return running(connection, dialect)
                .allMatch(id -> id.contains(VERSION_3 + mark) || id.contains(OLD_SCHEMA + mark));
    }

    static void requireNone(List<String> behind, String feature) {
        if (!behind.isEmpty()) {
            throw new UnsupportedException(feature + ": the processes " + behind
                    + " run a release before 0.4, which would ignore it; update all processes first");
        }
    }

    private static Stream<String> running(Connection connection, Dialect dialect) throws SQLException {
        String select = "SELECT id FROM $present WHERE until > $now ORDER BY id";
        return dialect.query(connection, select, row -> row.getString(1)).stream();
    }
}
