package io.ternmq.jdbc.sql;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes to the log through the stored procedures; {@code mysql-2.sql} describes their arguments. A procedure
 * commits or rolls back before it responds, so a stalled process holds no lock.
 *
 * <p>Stored functions would need the {@code SUPER} privilege, and {@code allowMultiQueries} makes SQL injection more
 * dangerous. The procedure that moves due messages deletes them one by one, which doubles the cost of a move. It is
 * called only where {@link MySqlMove} cannot be sent in one request.
 */
final class MySqlProcedures extends MySqlDialect {

    private static final Logger LOG = LoggerFactory.getLogger(MySqlProcedures.class);

    private static final int NUMBER_DIGITS = 10;
    private static final int OFFSET_DIGITS = 20;

    /** Whether the path to the server takes several statements in one request; null until that is known. */
    private volatile @Nullable Boolean takesBatches;

    MySqlProcedures(String prefix, PacketLimit packet, ReadRouting routing) {
        super(prefix, packet, routing);
    }

    /** The partitions of a batch in ascending order, which is the order in which every process locks them. */
    private static final class Partitions {
        private final Map<Integer, Integer> slots = new TreeMap<>();
        private final int[] counts;

        <T> Partitions(List<T> messages, ToIntFunction<T> part) {
            messages.forEach(each -> slots.put(part.applyAsInt(each), 0));
            int slot = 0;
            for (Map.Entry<Integer, Integer> each : slots.entrySet()) {
                each.setValue(slot++);
            }
            counts = new int[slot];
        }

        /**
         * Starts the JSON array of one message with three numbers. The first is the partition id. The second is the
         * index of that partition in the batch. The third is the index of the message within that partition's share of
         * the batch.
         */
        StringBuilder add(StringBuilder json, int part) {
            int slot = slots.getOrDefault(part, 0);
            json.append(json.isEmpty() ? "[[" : ",[").append(part).append(',');
            return json.append(slot).append(',').append(counts[slot]++);
        }

        byte[] argument() {
            StringBuilder text = new StringBuilder();
            slots.forEach((part, slot) -> text.append(padded(part)).append(padded(counts[slot])));
            return text.toString().getBytes(US_ASCII);
        }

        Map<Integer, AppendPosition> positions(ResultSet row) throws SQLException {
            long storedMs = row.getLong(1);
            byte[] firsts = row.getBytes(2);
            Map<Integer, AppendPosition> placed = new HashMap<>();
            if (firsts != null) {
                slots.forEach((part, slot) -> {
                    String first = new String(firsts, slot * OFFSET_DIGITS, OFFSET_DIGITS, US_ASCII);
                    placed.put(part, new AppendPosition(Long.parseLong(first), storedMs));
                });
            }
            return placed;
        }

        private static String padded(int number) {
            String digits = Integer.toString(number);
            return "0".repeat(NUMBER_DIGITS - digits.length()) + digits;
        }
    }

    @Override
    public Map<Integer, AppendPosition> append(Connection connection, long log, List<PartitionMessage> messages)
            throws SQLException {
        Partitions partitions = new Partitions(messages, PartitionMessage::part);
        StringBuilder json = new StringBuilder();
        ByteArrayOutputStream data = new ByteArrayOutputStream(Math.toIntExact(
                messages.stream().mapToLong(each -> each.message().sizeBytes()).sum()));
        for (PartitionMessage each : messages) {
            NewMessage message = each.message();
            partitions.add(json, each.part()).append(',').append(message.sentMs());
            json.append(',').append(data.size() + 1);
            data.writeBytes(message.id().getBytes(UTF_8));
            json.append(',').append(data.size() + 1);
            data.writeBytes(message.props().getBytes(UTF_8));
            json.append(',').append(data.size() + 1);
            data.writeBytes(message.body());
            json.append(',').append(message.body().length);
            SentId sent = each.sent();
            if (sent != null) {
                json.append("," + sent.high() + "," + sent.low() + "," + sent.windowMs());
            }
            json.append(']');
        }
        String procedure = messages.get(0).sent() == null ? "append" : "append_unique";
        Object[] arguments = {log, partitions.argument(), json.append(']').toString(), data.toByteArray()};
        List<TopicSize> sizes = TopicSize.distinct(messages, PartitionMessage::size);
        return query(
                        connection,
                        call(procedure, log, sizes.isEmpty() ? "" : sizesHold(sizes)),
                        partitions::positions,
                        arguments)
                .get(0);
    }

    @Override
    public int move(Connection connection, long log, List<DueMessage> messages) throws SQLException {
        if (routing.isSplit()) { // the proxy might send some of the statements to a standby
            return moveByProcedure(connection, log, messages);
        }
        if (connection.getMetaData().getDatabaseProductVersion().contains("MariaDB")) {
            return moveByBlock(connection, log, messages);
        }
        ConnectorJ driver = ConnectorJ.of(connection);
        return driver != null && takesBatches(driver)
                ? moveByBatch(connection, driver, log, messages)
                : moveByProcedure(connection, log, messages);
    }

    /** Only MariaDB runs a compound statement outside a procedure. */
    private int moveByBlock(Connection connection, long log, List<DueMessage> messages) throws SQLException {
        String block = "BEGIN NOT ATOMIC DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN ROLLBACK; RESIGNAL; END; "
                + String.join("; ", MySqlMove.statements(log, messages)) + "; " + MySqlMove.outcome(messages) + "; END";
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql(block));
            RowReader<Integer> outcome = row -> row.getInt(1);
            return outcome.readAll(statement.getResultSet()).get(0);
        }
    }

    private boolean takesBatches(ConnectorJ driver) throws SQLException {
        if (takesBatches == null) {
            takesBatches = false;
            try {
                var _ = driver.executeTogether(Collections.nCopies(ConnectorJ.BATCH_STATEMENTS_MIN, "DO 0"));
                takesBatches = true;
            } catch (SQLException e) {
                LOG.info("Due messages are moved one by one, because a batch of statements failed: {}", e.toString());
                if (SqlFailures.endsConnection(e)) {
                    throw e;
                }
            }
        }
        return Boolean.TRUE.equals(takesBatches);
    }

    private int moveByBatch(Connection connection, ConnectorJ driver, long log, List<DueMessage> messages)
            throws SQLException {
        List<String> statements =
                MySqlMove.statements(log, messages).stream().map(this::sql).toList();
        try {
            int deleted = driver.executeTogether(statements)[statements.size() - 2];
            return deleted == 0 ? -1 : deleted;
        } catch (SQLException e) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("ROLLBACK");
            } catch (SQLException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    private int moveByProcedure(Connection connection, long log, List<DueMessage> messages) throws SQLException {
        Partitions partitions = new Partitions(messages, DueMessage::part);
        StringBuilder json = new StringBuilder();
        for (DueMessage each : messages) {
            partitions.add(json, each.part()).append(',').append(each.seq()).append(']');
        }
        Object[] arguments = {log, partitions.argument(), json.append(']').toString(), CLOCK_SLACK_MS};
        // The procedure knows only the rows' numbers.
        String keysHold = "(SELECT COUNT(*) FROM "
                + rowsWithKeys(messages.stream().map(DueMessage::key).toList()) + " FOR UPDATE SKIP LOCKED) = "
                + messages.size();
        return query(
                        connection,
                        call(
                                "move",
                                log,
                                sizesHold(TopicSize.distinct(messages, DueMessage::size)) + " AND " + keysHold),
                        row -> row.getInt(1),
                        arguments)
                .get(0);
    }

    /** @param condition empty for none. If it fails, the procedure gets a log number that no partition has */
    private static String call(String procedure, long log, String condition) {
        String number = condition.isEmpty() ? "?" : "IF(" + condition + ", ?, -1)";
        return "CALL tern_" + procedure + '_' + log % LOG_TABLES + '(' + number + ", ?, ?, ?)";
    }
}
