package io.ternmq.jdbc.sql;

import io.ternmq.UnavailableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * The dialect for MariaDB and MySQL. Statements that lock rows access them by primary key only. InnoDB locks every row
 * that it scans, so a scan would block on the uncommitted rows of the application's transactions. The subclass
 * writes to the log.
 */
public abstract sealed class MySqlDialect implements Dialect permits MySqlProcedures {

    private static final String NOW = "(TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000)";

    /** The precision of a process's estimate of the database's clock. */
    static final int CLOCK_SLACK_MS = 500;

    private static final int UNKNOWN_VARIABLE = 1193;
    private static final long CHECKPOINT_BYTES = 256;

    private final String prefix;
    private final PacketLimit packet;
    final ReadRouting routing;

    MySqlDialect(String prefix, PacketLimit packet, ReadRouting routing) {
        this.routing = routing;
        this.packet = packet;
        this.prefix = prefix;
    }

    public static Dialect of(String prefix) {
        return of(prefix, new ReadRouting());
    }

    public static Dialect of(String prefix, ReadRouting routing) {
        return new MySqlProcedures(prefix, new PacketLimit(), routing);
    }

    @Override
    public Dialect qualifiedBy(String schema) {
        return new MySqlProcedures(quote(schema) + '.' + prefix, packet, routing);
    }

    static String quote(String name) {
        return '`' + name.replace("`", "``") + '`';
    }

    @Override
    public String family() {
        return "mysql";
    }

    @Override
    public String sql(String text) {
        return text.replace("$now", NOW)
                .replace("$progress", PREFIX + "claim")
                .replace("$present", PREFIX + "process")
                .replace(PREFIX, prefix);
    }

    @Override
    public String ignoringDuplicates(String insert) {
        return insert.replaceFirst("INSERT", "INSERT IGNORE");
    }

    @Override
    public <T> List<T> query(Connection connection, String text, RowReader<T> reader, Object... values)
            throws SQLException {
        Session.Work<List<T>> read = open -> Statements.rows(open, sql(text), reader, values);
        // Proxies take a call for a write, and the procedures run transactions of their own.
        return text.startsWith("CALL ") ? read.run(connection) : routing.onPrimary(connection, read);
    }

    /** With a binary log, crash recovery rolls back the transactions that are missing from it. */
    @Override
    public Optional<String> settingWithoutFsync(Connection connection) throws SQLException {
        Map<String, String> variables = map(
                connection,
                "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('innodb_flush_log_at_trx_commit', 'log_bin', 'sync_binlog')",
                row -> Map.entry(row.getString(1), row.getString(2)));
        String flush = variables.getOrDefault("innodb_flush_log_at_trx_commit", "1");
        String sync = variables.getOrDefault("sync_binlog", "1");
        if (flush.equals("0") || flush.equals("2")) {
            return Optional.of("innodb_flush_log_at_trx_commit: " + flush + " (expected: 1)");
        }
        return flush.equals("1") && "ON".equals(variables.get("log_bin")) && !sync.equals("1")
                ? Optional.of("sync_binlog: " + sync + " (expected: 1)")
                : Optional.empty();
    }

    @Override
    public void checkServer(Connection connection) throws SQLException {
        String select = "SELECT 1 FROM DUAL WHERE @@log_bin AND @@sql_log_bin AND @@binlog_format = 'STATEMENT'";
        try {
            if (number(connection, select).isEmpty()) {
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
        packet.set(number(connection, "SELECT @@max_allowed_packet").orElseThrow());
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
    public int deleteUnlocked(Connection connection, String table, List<String> key, String condition)
            throws SQLException {
        return MySqlKeyedDelete.run(connection, routing, sql(table), key, sql(condition));
    }

    @Override
    public String waitingStamp(String alias) {
        return stamp(alias);
    }

    static String stamp(String alias) {
        return "CRC32(CONCAT_WS(' ', @.seq, @.part, @.sent_at, @.id))".replace("@", alias);
    }

    /** Returns a join whose rows {@code l} are those with these keys. It touches no row with another number. */
    static String rowsWithKeys(List<WaitingKey> keys) {
        String json = keys.stream()
                .map(key -> "[" + key.seq() + "," + key.stamp() + "]")
                .collect(Collectors.joining(",", "[", "]"));
        return "(SELECT j.seq, j.stamp FROM JSON_TABLE('" + json + "', '$[*]' COLUMNS (seq bigint PATH '$[0]',"
                + " stamp bigint PATH '$[1]')) j) k STRAIGHT_JOIN tern_waiting l FORCE INDEX (PRIMARY)"
                + " ON l.seq = k.seq AND " + stamp("l") + " = k.stamp";
    }

    /** The LIMIT makes the server finish the locking read before it deletes from the same table. */
    @Override
    public int deleteWaiting(Connection connection, List<WaitingKey> keys) throws SQLException {
        String unlocked =
                "SELECT l.seq FROM " + rowsWithKeys(keys) + " LIMIT " + keys.size() + " FOR UPDATE SKIP LOCKED";
        return update(
                connection,
                "DELETE w FROM (" + unlocked
                        + ") u STRAIGHT_JOIN tern_waiting w FORCE INDEX (PRIMARY) ON w.seq = u.seq");
    }

    @Override
    public Optional<Set<Long>> movable(Connection connection, List<DueMessage> messages) throws SQLException {
        String seqs = messages.stream().map(each -> Long.toString(each.seq())).collect(Collectors.joining(", "));
        // The tern_chore row is the mover's lock. It comes first in the join, so if it cannot be locked, the
        // query returns nothing and locks no message row.
        String select = "SELECT w.seq FROM tern_chore c LEFT JOIN tern_waiting w FORCE INDEX (PRIMARY) ON w.seq IN ("
                + seqs + ") AND w.half IS NULL AND w.due <= $now + " + CLOCK_SLACK_MS
                + " WHERE c.name = 'move' FOR UPDATE SKIP LOCKED";
        List<Long> rows = query(connection, select, row -> row.getLong(1));
        // If no message can be moved, the query returns a single NULL. It is read as 0, which matches no key.
        return rows.isEmpty() ? Optional.empty() : Optional.of(Set.copyOf(rows));
    }

    /** Returns a condition that holds if the topics still have these sizes. See {@link #excludeOrderedWrites}. */
    static String sizesHold(List<TopicSize> sizes) {
        return sizes.isEmpty()
                ? "TRUE"
                : sizes.stream()
                        .map(size -> "(SELECT partitions FROM tern_topic WHERE id = " + size.topic()
                                + " LOCK IN SHARE MODE) = " + size.partitions())
                        .collect(Collectors.joining(" AND "));
    }

    /**
     * A write checks its {@link TopicSize} before its {@code START TRANSACTION}, which releases the check's lock. The
     * pause lets a write that has just passed the check reach its partitions.
     */
    @Override
    public void excludeOrderedWrites(Connection connection, int topic) throws SQLException {
        number(connection, "SELECT partitions FROM tern_topic WHERE id = ? FOR UPDATE", topic);
        number(connection, "SELECT SLEEP(0.2)");
        String select = "SELECT id FROM tern_part WHERE topic = ? ORDER BY id";
        for (int part : query(connection, select, row -> row.getInt(1), topic)) {
            number(connection, "SELECT id FROM tern_part WHERE id = ? FOR UPDATE", part);
        }
    }

    @Override
    public void rollOver(Connection connection, long log, long nextLog) throws SQLException {
        // MySQL evaluates assignments left to right, so their order matters.
        String update = "UPDATE tern_part SET earlier = LTRIM(CONCAT(earlier, ' ', log, ':', `first`)),"
                + " `first` = `next`, log = ? WHERE log = ?";
        update(connection, update, nextLog, log);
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
            boolean isComplete = store(connection, checkpoints.subList(from, to)) == to - from;
            for (int i = from; i < to; i++) {
                stored[i] = isComplete || hasEpoch(connection, checkpoints.get(i));
            }
        }
        return stored;
    }

    private int store(Connection connection, List<ClaimCheckpoint> checkpoints) throws SQLException {
        StringJoiner rows = new StringJoiner(" UNION ALL ");
        for (ClaimCheckpoint checkpoint : checkpoints) {
            rows.add("SELECT " + checkpoint.group() + " AS grp, " + checkpoint.part() + " AS part, "
                    + checkpoint.epoch() + " AS epoch, " + checkpoint.committed() + " AS done, " + checkpoint.limit()
                    + " AS mark, ? AS leases");
        }
        String update = "UPDATE (" + rows + ") n STRAIGHT_JOIN tern_claim c FORCE INDEX (PRIMARY)"
                + " ON c.grp = n.grp AND c.part = n.part AND c.epoch = n.epoch"
                + " SET c.done = n.done, c.mark = n.mark, c.open = n.leases, c.noted = $now";
        return update(
                connection,
                update,
                checkpoints.stream().map(ClaimCheckpoint::unacked).toArray());
    }

    /**
     * Returns whether the preceding update stored the checkpoint. It did if the claim row still has the checkpoint's
     * epoch, because epochs only increase.
     */
    private boolean hasEpoch(Connection connection, ClaimCheckpoint checkpoint) throws SQLException {
        String select = "SELECT 1 FROM tern_claim WHERE grp = ? AND part = ? AND epoch = ?";
        return number(connection, select, checkpoint.group(), checkpoint.part(), checkpoint.epoch())
                .isPresent();
    }

    @Override
    public void truncate(Connection connection, String table, String condition) throws SQLException {
        long seconds = number(connection, "SELECT @@SESSION.lock_wait_timeout").orElseThrow();
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET SESSION lock_wait_timeout = 1");
            try {
                // No proxy switches servers within a transaction, and only the TRUNCATE ends this one.
                boolean _ = SqlTransaction.run(
                        connection,
                        open -> number(open, "SELECT 1 FROM DUAL WHERE " + condition)
                                        .isPresent()
                                && statement.execute(sql("TRUNCATE TABLE " + table)));
            } finally {
                statement.execute("SET SESSION lock_wait_timeout = " + seconds);
            }
        }
    }
}
