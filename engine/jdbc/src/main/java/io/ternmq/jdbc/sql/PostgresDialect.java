package io.ternmq.jdbc.sql;

import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;

/** The PostgreSQL dialect. Multi-statement operations are functions in the schema. */
public final class PostgresDialect implements Dialect {

    private final String prefix;
    private final int version;
    private final PostgresCheckpoints checkpoints;

    /**
     * @param prefix the table name prefix, such as {@code tern_}
     * @param version the schema version; 1 has no checkpoint tables
     */
    public PostgresDialect(String prefix, int version) {
        this.prefix = prefix;
        this.version = version;
        this.checkpoints = new PostgresCheckpoints(version > 1, this::sql);
    }

    @Override
    public String family() {
        return "postgresql";
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public String sql(String text) {
        return text.replace("$now", PREFIX + "now()")
                .replace("$progress", PREFIX + (appendsCheckpoints() ? "progress" : "claim"))
                .replace("$present", PREFIX + (appendsCheckpoints() ? "present" : "process"))
                .replace(PREFIX, prefix);
    }

    @Override
    public String insertIgnore(String text) {
        return sql(text) + " ON CONFLICT DO NOTHING";
    }

    @Override
    public void begin(Connection connection) {
        // needs no setup
    }

    @Override
    public void end(Connection connection) {
        // nothing was changed
    }

    @Override
    public void afterFailure(Connection connection) {
        // each statement is its own transaction, which has already ended
    }

    @Override
    public Map<Integer, AppendPosition> append(Connection connection, long log, List<PartitionMessage> messages)
            throws SQLException {
        boolean isUnique = messages.get(0).sent() != null;
        String call = sql("SELECT in_part, first_pos, at_ms FROM tern_append_" + (isUnique ? "unique_" : "")
                + log % LOG_TABLES + "(?, ?, ?, ?, ?, ?" + (isUnique ? ", ?, ?, ?)" : ")"));
        try (PreparedStatement statement = connection.prepareStatement(call)) {
            statement.setLong(1, log);
            statement.setArray(2, array(connection, "int4", messages, Integer[]::new, PartitionMessage::part));
            statement.setArray(
                    3,
                    array(
                            connection,
                            "text",
                            messages,
                            String[]::new,
                            each -> each.message().id()));
            statement.setArray(
                    4,
                    array(
                            connection,
                            "int8",
                            messages,
                            Long[]::new,
                            each -> each.message().sentMs()));
            statement.setArray(
                    5,
                    array(
                            connection,
                            "text",
                            messages,
                            String[]::new,
                            each -> each.message().props()));
            statement.setArray(
                    6,
                    array(
                            connection,
                            "bytea",
                            messages,
                            byte[][]::new,
                            each -> each.message().body()));
            if (isUnique) {
                List<SentId> ids = messages.stream()
                        .map(each -> Objects.requireNonNull(each.sent()))
                        .toList();
                statement.setArray(7, array(connection, "int8", ids, Long[]::new, SentId::high));
                statement.setArray(8, array(connection, "int8", ids, Long[]::new, SentId::low));
                statement.setArray(9, array(connection, "int8", ids, Long[]::new, SentId::windowMs));
            }
            Map<Integer, AppendPosition> placed = new HashMap<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    placed.put(rows.getInt(1), new AppendPosition(rows.getLong(2), rows.getLong(3)));
                }
            }
            return placed;
        }
    }

    @Override
    public int move(Connection connection, long log, List<DueMessage> messages) throws SQLException {
        // Message rows are locked only after the outbox relay's lock in tern_chore is held. So SKIP LOCKED skips only
        // rows that a transaction is cancelling.
        String call = sql("SELECT tern_move_" + log % LOG_TABLES + "(?, ARRAY(SELECT w.seq FROM tern_waiting w"
                + " WHERE w.seq = ANY (?) AND c.name = 'move' FOR UPDATE SKIP LOCKED), ?)"
                + " FROM (SELECT name FROM tern_chore WHERE name = 'move' FOR UPDATE SKIP LOCKED) c");
        try (PreparedStatement statement = connection.prepareStatement(call)) {
            statement.setLong(1, log);
            statement.setArray(2, array(connection, "int8", messages, Long[]::new, DueMessage::seq));
            List<Integer> parts =
                    messages.stream().map(DueMessage::part).distinct().toList();
            statement.setArray(3, array(connection, "int4", parts, Integer[]::new, part -> part));
            return number(statement);
        }
    }

    @Override
    public int rollOver(Connection connection, long log, long nextLog) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(sql("SELECT tern_turn_" + log % LOG_TABLES + "(?, ?)"))) {
            statement.setLong(1, log);
            statement.setLong(2, nextLog);
            return number(statement);
        }
    }

    private static int number(PreparedStatement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery()) {
            return row.next() ? row.getInt(1) : -1;
        }
    }

    @Override
    public boolean[] checkpoint(Connection connection, List<ClaimCheckpoint> standing) throws SQLException {
        return checkpoints.checkpoint(connection, standing);
    }

    @Override
    public boolean appendsCheckpoints() {
        return checkpoints.areAppended();
    }

    @Override
    public void mergeCheckpoint(Connection connection, int group, int part) throws SQLException {
        checkpoints.mergeCheckpoint(connection, group, part);
    }

    @Override
    public boolean heartbeat(Connection connection, String process, long leaseMs) throws SQLException {
        return checkpoints.heartbeat(connection, process, leaseMs);
    }

    @Override
    public void truncate(Connection connection, String table) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            // One transaction, so that the timeout applies to the TRUNCATE and does not stay on the connection.
            statement.execute(sql("DO $$ BEGIN SET LOCAL lock_timeout = '1s'; TRUNCATE " + table + "; END $$"));
        }
    }

    static <S, T> Array array(
            Connection connection, String type, List<S> source, IntFunction<T[]> newArray, Function<S, T> value)
            throws SQLException {
        T[] values = newArray.apply(source.size());
        for (int i = 0; i < values.length; i++) {
            values[i] = value.apply(source.get(i));
        }
        return connection.createArrayOf(type, values);
    }
}
