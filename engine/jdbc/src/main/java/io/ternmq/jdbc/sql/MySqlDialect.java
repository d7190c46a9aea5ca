package io.ternmq.jdbc.sql;

import io.ternmq.UnavailableException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * The dialect for MariaDB and MySQL. Statements that lock rows access them by primary key only. InnoDB locks every row
 * that it scans, so a scan would block on the uncommitted rows of the application's transactions.
 */
public final class MySqlDialect implements Dialect {

    static final String NOW = "(TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000)";

    /** The precision of a process's estimate of the database's clock. */
    static final int CLOCK_SLACK_MS = 500;

    private static final int UNKNOWN_VARIABLE = 1193;
    private static final long CHECKPOINT_BYTES = 256;

    private final String prefix;
    private final int version;
    private final MySqlLogWriter writer;
    private final PacketLimit packet = new PacketLimit();

    /**
     * Creates the dialect for a schema version.
     *
     * @param prefix  of the table names, such as {@code tern_}
     * @param version 2 or higher has stored procedures
     */
    public MySqlDialect(String prefix, int version) {
        this.prefix = prefix;
        this.version = version;
        this.writer = version > 1 ? new MySqlProcedures(this::sql) : new MySqlStatementStrings(this::sql);
    }

    @Override
    public String family() {
        return "mysql";
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public String sql(String text) {
        return text.replace("$now", NOW)
                .replace("$progress", PREFIX + "claim")
                .replace("$present", PREFIX + "process")
                .replace(PREFIX, prefix);
    }

    @Override
    public String insertIgnore(String text) {
        return sql(text).replaceFirst("INSERT", "INSERT IGNORE");
    }

    @Override
    public void checkServer(Connection connection) throws SQLException {
        String select = "SELECT 1 FROM DUAL WHERE @@log_bin AND @@sql_log_bin AND @@binlog_format = 'STATEMENT'";
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(select)) {
            if (!row.next()) {
                return;
            }
        } catch (SQLException e) {
            // binlog_format is deprecated in MySQL; a server that no longer has the variable always logs rows
            if (e.getErrorCode() == UNKNOWN_VARIABLE) {
                return;
            }
            throw e;
        }
        throw new UnavailableException("binlog_format: STATEMENT (expected: ROW or MIXED; the queue writes at READ"
                + " COMMITTED, which InnoDB cannot log as statements)");
    }

    @Override
    public void begin(Connection connection) throws SQLException {
        packet.read(connection);
        writer.begin(connection);
    }

    @Override
    public void end(Connection connection) throws SQLException {
        writer.end(connection);
    }

    @Override
    public void afterFailure(Connection connection) throws SQLException {
        writer.afterFailure(connection);
    }

    @Override
    public long statementBytesMax() {
        return packet.payloadBytesMax();
    }

    @Override
    public void checkSize(List<NewMessage> messages) {
        packet.check(messages);
    }

    @Override
    public void deleteUnlocked(Connection connection, String table, List<String> key, String condition)
            throws SQLException {
        MySqlKeyedDelete.run(connection, sql(table), key, sql(condition));
    }

    @Override
    public Map<Integer, AppendPosition> append(Connection connection, long log, List<PartitionMessage> messages)
            throws SQLException {
        return writer.append(connection, log, messages);
    }

    @Override
    public int move(Connection connection, long log, List<DueMessage> messages) throws SQLException {
        return writer.move(connection, log, messages);
    }

    @Override
    public Optional<Set<Long>> movable(Connection connection, List<DueMessage> messages) throws SQLException {
        String seqs = messages.stream().map(each -> Long.toString(each.seq())).collect(Collectors.joining(", "));
        // The tern_chore row is the outbox relay's lock. It comes first in the join, so if it cannot be locked, the
        // query returns nothing and locks no message row.
        String select = "SELECT w.seq FROM tern_chore c LEFT JOIN tern_waiting w FORCE INDEX (PRIMARY) ON w.seq IN ("
                + seqs + ") AND w.half IS NULL AND w.due <= $now + " + CLOCK_SLACK_MS
                + " WHERE c.name = 'move' FOR UPDATE SKIP LOCKED";
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql(select))) {
            Set<Long> movable = new HashSet<>();
            boolean hasLock = false;
            while (rows.next()) {
                hasLock = true;
                long seq = rows.getLong(1);
                if (!rows.wasNull()) {
                    movable.add(seq);
                }
            }
            return hasLock ? Optional.of(movable) : Optional.empty();
        }
    }

    @Override
    public int rollOver(Connection connection, long log, long nextLog) throws SQLException {
        // MySQL evaluates assignments left to right, so their order matters.
        String update = "UPDATE tern_part SET earlier = LTRIM(CONCAT(earlier, ' ', log, ':', `first`)),"
                + " `first` = `next`, log = ? WHERE log = ?";
        try (PreparedStatement statement = connection.prepareStatement(sql(update))) {
            statement.setLong(1, nextLog);
            statement.setLong(2, log);
            return statement.executeUpdate();
        }
    }

    @Override
    public boolean[] checkpoint(Connection connection, List<ClaimCheckpoint> checkpoints) throws SQLException {
        boolean[] stored = new boolean[checkpoints.size()];
        for (int from = 0, to = 0; from < checkpoints.size(); from = to) {
            long bytes = CHECKPOINT_BYTES + checkpoints.get(to++).unacked().length();
            while (to < checkpoints.size()
                    && (bytes += CHECKPOINT_BYTES
                                    + checkpoints.get(to).unacked().length())
                            < statementBytesMax()) {
                to++;
            }
            boolean isComplete = update(connection, checkpoints.subList(from, to)) == to - from;
            for (int i = from; i < to; i++) {
                stored[i] = isComplete || hasEpoch(connection, checkpoints.get(i));
            }
        }
        return stored;
    }

    private int update(Connection connection, List<ClaimCheckpoint> checkpoints) throws SQLException {
        StringJoiner rows = new StringJoiner(" UNION ALL ");
        for (ClaimCheckpoint checkpoint : checkpoints) {
            rows.add("SELECT " + checkpoint.group() + " AS grp, " + checkpoint.part() + " AS part, "
                    + checkpoint.epoch() + " AS epoch, " + checkpoint.committed() + " AS done, " + checkpoint.limit()
                    + " AS mark, ? AS leases");
        }
        String update = "UPDATE (" + rows + ") n STRAIGHT_JOIN tern_claim c FORCE INDEX (PRIMARY)"
                + " ON c.grp = n.grp AND c.part = n.part AND c.epoch = n.epoch"
                + " SET c.done = n.done, c.mark = n.mark, c.open = n.leases, c.noted = $now";
        try (PreparedStatement statement = connection.prepareStatement(sql(update))) {
            for (int i = 0; i < checkpoints.size(); i++) {
                statement.setString(i + 1, checkpoints.get(i).unacked());
            }
            return statement.executeUpdate();
        }
    }

    /**
     * Returns whether the claim still has the checkpoint's epoch, and thus whether the preceding update stored the
     * checkpoint. Epochs only increase, so a claim that has this epoch now also had it during the update.
     */
    private boolean hasEpoch(Connection connection, ClaimCheckpoint checkpoint) throws SQLException {
        String select = "SELECT 1 FROM tern_claim WHERE grp = " + checkpoint.group() + " AND part = "
                + checkpoint.part() + " AND epoch = " + checkpoint.epoch();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql(select))) {
            return row.next();
        }
    }

    /** InnoDB keeps old row versions in the undo log, so repeated updates do not slow down lookups. */
    @Override
    public boolean appendsCheckpoints() {
        return false;
    }

    @Override
    public void mergeCheckpoint(Connection connection, int group, int part) {
        // checkpoints are written directly to the claim rows
    }

    @Override
    public boolean heartbeat(Connection connection, String process, long leaseMs) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(sql("UPDATE tern_process SET until = $now + ? WHERE id = ?"))) {
            statement.setLong(1, leaseMs);
            statement.setString(2, process);
            return statement.executeUpdate() == 1;
        }
    }

    @Override
    public void truncate(Connection connection, String table) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            long seconds;
            try (ResultSet row = statement.executeQuery("SELECT @@SESSION.lock_wait_timeout")) {
                row.next();
                seconds = row.getLong(1);
            }
            statement.execute("SET SESSION lock_wait_timeout = 1");
            try {
                statement.execute(sql("TRUNCATE TABLE " + table));
            } finally {
                statement.execute("SET SESSION lock_wait_timeout = " + seconds);
            }
        }
    }
}
