package io.ternmq.jdbc.sql;

import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The PostgreSQL dialect. Multi-statement operations are functions in the schema, so a failed statement leaves no
 * transaction open.
 */
public final class PostgresDialect implements Dialect {

    private final String prefix;
    private final ReadRouting routing;
    private final SynchronousCommit commits;

    public PostgresDialect(String prefix) {
        this(prefix, new ReadRouting());
    }

    public PostgresDialect(String prefix, ReadRouting routing) {
        this(prefix, routing, new SynchronousCommit());
    }

    private PostgresDialect(String prefix, ReadRouting routing, SynchronousCommit commits) {
        this.commits = commits;
        this.routing = routing;
        this.prefix = prefix;
    }

    @Override
    public String family() {
        return "postgresql";
    }

    @Override
    public Dialect qualifiedBy(String schema) {
        return new PostgresDialect('"' + schema.replace("\"", "\"\"") + "\"." + prefix, routing, commits);
    }

    @Override
    public String sql(String text) {
        return text.replace("$now", PREFIX + "now()")
                .replace("$progress", PREFIX + "progress")
                .replace("$present", PREFIX + "present")
                .replace(PREFIX, prefix);
    }

    @Override
    public String ignoringDuplicates(String insert) {
        return insert + " ON CONFLICT DO NOTHING";
    }

    @Override
    public <T> List<T> query(Connection connection, String text, RowReader<T> reader, Object... values)
            throws SQLException {
        String select = hinted(connection, text);
        // A query may call a function that writes.
        return durably(
                connection, within -> routing.onPrimary(within, open -> Statements.rows(open, select, reader, values)));
    }

    @Override
    public <T> T durably(Connection connection, Session.Work<T> write) throws SQLException {
        return commits.run(connection, write);
    }

    /** Druid's SQL firewall, which sees the statements in the application's transactions, rejects comments. */
    private String hinted(Connection connection, String text) throws SQLException {
        return DruidConnections.isWrapped(connection) ? sql(text) : ReadRouting.PGPOOL_HINT + sql(text);
    }

    @Override
    public Optional<String> settingWithoutFsync(Connection connection) throws SQLException {
        commits.inspect(connection);
        String select = "SELECT 'fsync: off (expected: on)' WHERE current_setting('fsync') = 'off'";
        return first(connection, select, row -> row.getString(1));
    }

    /**
     * Only a plain index scan marks dead rows, so that the next scan skips them. Any other plan reads them all again
     * until the next vacuum. The driver runs both statements in one transaction, with which the settings end.
     */
    @Override
    public <T> List<T> queryByIndex(Connection connection, String text, RowReader<T> reader, Object... values)
            throws SQLException {
        return durably(connection, open -> scanIndex(open, text, false, reader, values));
    }

    /** As text, a body has twice its size, and decoding it is the largest cost of reading it. */
    @Override
    public <T> List<T> queryBodies(Connection connection, String text, RowReader<T> reader, Object... values)
            throws SQLException {
        return scanIndex(connection, text, true, reader, values);
    }

    private <T> List<T> scanIndex(
            Connection connection, String text, boolean isBinary, RowReader<T> reader, Object... values)
            throws SQLException {
        // The cost of a disabled scan would otherwise make PostgreSQL compile the query.
        String settings =
                "SELECT set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true),"
                        + " set_config('jit', 'off', true);";
        String both = hinted(connection, settings) + hinted(connection, text);
        return routing.onPrimary(connection, open -> {
            try (PreparedStatement statement = open.prepareStatement(both)) {
                Statements.bind(statement, values);
                PostgresDriver driver = isBinary ? PostgresDriver.of(open) : null;
                if (driver != null) {
                    driver.useBinaryResults(statement);
                }
                statement.execute();
                statement.getMoreResults();
                return reader.readAll(statement.getResultSet());
            }
        });
    }

    @Override
    public String waitingStamp(String alias) {
        return "hashtextextended(concat_ws(' ', @.seq, @.part, @.sent_at, @.id), 0)".replace("@", alias);
    }

    /** Selects rows {@code w} by two arrays. {@code IS TRUE} gets a hash table, where a join might be a loop. */
    private String hasKey() {
        return "w.seq = ANY (?) AND (" + waitingStamp("w") + " IN (SELECT unnest(?::bigint[]))) IS TRUE";
    }

    @Override
    public int deleteWaiting(Connection connection, List<WaitingKey> keys) throws SQLException {
        String delete = "WITH deleted AS (DELETE FROM tern_waiting WHERE ctid = ANY (ARRAY(SELECT ctid"
                + " FROM tern_waiting w WHERE " + hasKey() + " FOR UPDATE SKIP LOCKED)) RETURNING 1)"
                + " SELECT count(*) FROM deleted";
        Array seqs = array(connection, "int8", keys, Long[]::new, WaitingKey::seq);
        Array stamps = array(connection, "int8", keys, Long[]::new, WaitingKey::stamp);
        return queryByIndex(connection, delete, row -> row.getInt(1), seqs, stamps)
                .get(0);
    }

    @Override
    public Map<Integer, AppendPosition> append(Connection connection, long log, List<PartitionMessage> messages)
            throws SQLException {
        List<NewMessage> rows = messages.stream().map(PartitionMessage::message).toList();
        List<Object> arguments = new ArrayList<>();
        String number =
                logIfSizesHold(connection, log, messages, PartitionMessage::part, PartitionMessage::size, arguments);
        int guards = arguments.size();
        arguments.addAll(List.of(
                array(connection, "int4", messages, Integer[]::new, PartitionMessage::part),
                array(connection, "text", rows, String[]::new, NewMessage::id),
                array(connection, "int8", rows, Long[]::new, NewMessage::sentMs),
                array(connection, "text", rows, String[]::new, NewMessage::props),
                array(connection, "bytea", rows, byte[][]::new, NewMessage::body)));
        boolean isUnique = messages.get(0).sent() != null;
        if (isUnique) {
            List<SentId> ids = messages.stream()
                    .map(each -> Objects.requireNonNull(each.sent()))
                    .toList();
            arguments.add(array(connection, "int8", ids, Long[]::new, SentId::high));
            arguments.add(array(connection, "int8", ids, Long[]::new, SentId::low));
            arguments.add(array(connection, "int8", ids, Long[]::new, SentId::windowMs));
        }
        String call = "SELECT in_part, first_pos, at_ms FROM tern_append_" + (isUnique ? "unique_" : "")
                + log % LOG_TABLES + "(" + number + ", ?".repeat(arguments.size() - guards) + ")";
        RowReader<Map.Entry<Integer, AppendPosition>> position =
                row -> Map.entry(row.getInt(1), new AppendPosition(row.getLong(2), row.getLong(3)));
        return map(connection, call, position, arguments.toArray());
    }

    @Override
    public int move(Connection connection, long log, List<DueMessage> messages) throws SQLException {
        // Message rows are locked only after the mover's lock in tern_chore is held. So SKIP LOCKED skips only
        // rows that a transaction is cancelling.
        List<Object> arguments = new ArrayList<>();
        String number = logIfSizesHold(connection, log, messages, DueMessage::part, DueMessage::size, arguments);
        String call = "SELECT tern_move_" + log % LOG_TABLES + "(" + number + ", ARRAY(SELECT w.seq FROM tern_waiting w"
                + " WHERE " + hasKey() + " AND c.name = 'move' FOR UPDATE SKIP LOCKED), ?)"
                + " FROM (SELECT name FROM tern_chore WHERE name = 'move' FOR UPDATE SKIP LOCKED) c";
        Array seqs = array(connection, "int8", messages, Long[]::new, DueMessage::seq);
        Array stamps = array(
                connection, "int8", messages, Long[]::new, each -> each.key().stamp());
        List<Integer> ids = messages.stream().map(DueMessage::part).distinct().toList();
        Array parts = array(connection, "int4", ids, Integer[]::new, id -> id);
        arguments.addAll(List.of(seqs, stamps, parts));
        return queryByIndex(connection, call, row -> row.getInt(1), arguments.toArray()).stream()
                .findFirst()
                .orElse(-1);
    }

    /**
     * Returns an expression for the log's number, or for a number that no partition has if a {@link TopicSize} is
     * outdated, or if the partitions are in different logs and only some would be written.
     * It locks the partitions first, as the function would. Only a locking read then sees a change that was
     * committed meanwhile.
     *
     * @param arguments receives the expression's
     */
    private static <T> String logIfSizesHold(
            Connection connection,
            long log,
            List<T> messages,
            Function<T, Integer> part,
            Function<T, @Nullable TopicSize> size,
            List<Object> arguments)
            throws SQLException {
        List<TopicSize> sizes = TopicSize.distinct(messages, size);
        if (sizes.isEmpty()) {
            arguments.add(log);
            return "?";
        }
        arguments.addAll(List.of(
                array(connection, "int4", messages.stream().map(part).distinct().toList(), Integer[]::new, id -> id),
                array(connection, "int4", sizes, Integer[]::new, TopicSize::topic),
                array(connection, "int4", sizes, Integer[]::new, TopicSize::partitions),
                log));
        return "CASE WHEN (SELECT count(DISTINCT log)"
                + " FROM (SELECT log FROM tern_part WHERE id = ANY (?) ORDER BY id FOR UPDATE) p) > 1"
                + " THEN -1 WHEN (SELECT bool_and(s.partitions = s.size) FROM (SELECT t.partitions, r.size"
                + " FROM tern_topic t JOIN unnest(?, ?) r (id, size) ON r.id = t.id FOR SHARE OF t) s) THEN ? ELSE -1 END";
    }

    @Override
    public void excludeOrderedWrites(Connection connection, int topic) throws SQLException {
        // Twice: the first statement may wait for another change, and misses the partitions that it has added.
        for (int i = 0; i < 2; i++) {
            query(connection, "SELECT id FROM tern_part WHERE topic = ? ORDER BY id FOR UPDATE", row -> 0, topic);
        }
    }

    @Override
    public void rollOver(Connection connection, long log, long nextLog) throws SQLException {
        number(connection, "SELECT tern_turn_" + log % LOG_TABLES + "(?, ?)", log, nextLog);
    }

    @Override
    public boolean[] checkpoint(Connection connection, List<ClaimCheckpoint> checkpoints) throws SQLException {
        String update = "SELECT tern_keep_notes(?, ?, ?, ?, ?, ?)";
        Object[] columns = {
            array(connection, "int4", checkpoints, Integer[]::new, ClaimCheckpoint::group),
            array(connection, "int4", checkpoints, Integer[]::new, ClaimCheckpoint::part),
            array(connection, "int8", checkpoints, Long[]::new, ClaimCheckpoint::epoch),
            array(connection, "int8", checkpoints, Long[]::new, ClaimCheckpoint::committed),
            array(connection, "int8", checkpoints, Long[]::new, ClaimCheckpoint::limit),
            array(connection, "text", checkpoints, String[]::new, ClaimCheckpoint::unacked)
        };
        boolean[] stored = new boolean[checkpoints.size()];
        query(connection, update, row -> row.getInt(1), columns).forEach(number -> stored[number - 1] = true);
        return stored;
    }

    /**
     * Updating one row repeatedly would become slow: PostgreSQL keeps every row version that an open transaction might
     * see, and a lookup scans them all. So each write inserts a new row with a higher key and deletes the previous row
     * by its key. Readers find the newest row by scanning backwards.
     */
    @Override
    public boolean appendsCheckpoints() {
        return true;
    }

    @Override
    public void mergeCheckpoint(Connection connection, int group, int part) throws SQLException {
        String update = "UPDATE tern_claim c SET done = p.done, mark = p.mark, open = p.open, noted = p.noted"
                + " FROM tern_progress p WHERE c.grp = ? AND c.part = ? AND p.grp = c.grp AND p.part = c.part"
                + " AND p.epoch = c.epoch AND (p.done, p.mark, p.open) IS DISTINCT FROM (c.done, c.mark, c.open)";
        update(connection, update, group, part);
    }

    @Override
    public boolean heartbeat(Connection connection, String process, long leaseMs) throws SQLException {
        return number(connection, "SELECT 1 WHERE tern_renew(?, ?)", process, leaseMs)
                .isPresent();
    }

    @Override
    public void truncate(Connection connection, String table, String condition) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            // One transaction, so that the timeout applies to the TRUNCATE and does not stay on the connection.
            statement.execute(sql("DO $$ BEGIN SET LOCAL lock_timeout = '1s'; IF " + condition + " THEN TRUNCATE "
                    + table + "; END IF; END $$"));
        }
    }

    private static <S, T> Array array(
            Connection connection, String type, List<S> source, IntFunction<T[]> newArray, Function<S, T> value)
            throws SQLException {
        return connection.createArrayOf(type, source.stream().map(value).toArray(newArray));
    }
}
