package io.ternmq.jdbc.retention;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.EntryRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue's retention settings, which are stored so that a process without them deletes no more than the others.
 * Runs on the thread that holds the connection.
 *
 * @param ownTime applies while no time is stored
 */
public record RetentionRows(Dialect dialect, Duration ownTime) {
    /** The setting's name. Its entry has milliseconds. */
    public static final String TIME = "retention.time";

    /** The setting's name. Its entry has bytes. */
    public static final String OVERDUE_SIZE = "retention.overdue-size";

    static final String SPACE = "retention";

    private static final Logger LOG = LoggerFactory.getLogger(RetentionRows.class);
    private static final long OVERDUE_BYTES_DEFAULT = 10L << 30;

    public long timeMs(Connection connection) throws SQLException {
        return read(connection, TIME).orElse(ownTime.toMillis());
    }

    long overdueBytesMax(Connection connection) throws SQLException {
        return read(connection, OVERDUE_SIZE).orElse(OVERDUE_BYTES_DEFAULT);
    }

    private Optional<Long> read(Connection connection, String name) throws SQLException {
        return new EntryRows(dialect).get(connection, SPACE, name).map(entry -> Long.valueOf(entry.value()));
    }

    /** @param replaces false to store only the settings that are missing */
    void store(Connection connection, Map<String, Long> settings, boolean replaces) throws SQLException {
        for (Map.Entry<String, Long> setting : settings.entrySet()) {
            Optional<Long> stored = read(connection, setting.getKey());
            if (stored.isEmpty() || (replaces && !stored.get().equals(setting.getValue()))) {
                new EntryRows(dialect)
                        .update(connection, SPACE, setting.getKey(), old -> Optional.of(setting.getValue() + ""));
                stored.ifPresent(old -> LOG.warn(
                        "Changed {} from {} to {} {} for all processes of this queue",
                        setting.getKey(),
                        old,
                        setting.getValue(),
                        setting.getKey().equals(TIME) ? "ms" : "bytes"));
            }
        }
    }
}
