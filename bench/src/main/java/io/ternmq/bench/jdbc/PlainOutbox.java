package io.ternmq.bench.jdbc;

import io.ternmq.Message;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * An outbox as applications write it themselves: a table with an auto-increment key, and one thread. In one transaction,
 * that thread locks the oldest 500 rows with {@code SKIP LOCKED}, passes them on concurrently, and deletes them. It
 * pauses for 10 ms if there were none.
 */
final class PlainOutbox implements AutoCloseable {

    private static final int PAGE_ROWS = 500;
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final DataSource pool;
    private final Function<Message, CompletableFuture<?>> target;
    private final Thread relay = new Thread(this::relay, "plain-outbox");
    private volatile boolean isClosed;

    /** Starts to relay. */
    PlainOutbox(DataSource pool, Function<Message, CompletableFuture<?>> target) {
        this.pool = pool;
        this.target = target;
        relay.start();
    }

    static void createTable(DataSource pool, boolean isPostgres) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE plain_outbox (id " + (isPostgres ? "bigserial" : "bigint AUTO_INCREMENT")
                    + " PRIMARY KEY, topic varchar(255), ordering_key varchar(255), body "
                    + (isPostgres ? "bytea" : "longblob") + ")");
            connection.commit();
        }
    }

    static void send(Connection transaction, Message message) throws SQLException {
        try (PreparedStatement insert =
                transaction.prepareStatement("INSERT INTO plain_outbox (topic, ordering_key, body) VALUES (?, ?, ?)")) {
            insert.setString(1, message.topic());
            insert.setString(2, message.orderingGroup().orElseThrow());
            insert.setBytes(3, (byte[]) message.body());
            insert.executeUpdate();
        }
    }

    private void relay() {
        try (Connection connection = pool.getConnection()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED); // locks no gaps on MySQL
            while (!isClosed) {
                boolean hasFound = relayPage(connection);
                connection.commit();
                if (!hasFound) {
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean relayPage(Connection connection) throws SQLException {
        StringJoiner ids = new StringJoiner(", ");
        List<CompletableFuture<?>> sends = new ArrayList<>();
        try (PreparedStatement select = connection.prepareStatement("SELECT id, topic, ordering_key, body FROM"
                        + " plain_outbox ORDER BY id LIMIT " + PAGE_ROWS + " FOR UPDATE SKIP LOCKED");
                ResultSet rows = select.executeQuery()) {
            while (rows.next()) {
                ids.add(Long.toString(rows.getLong(1)));
                sends.add(target.apply(Message.to(rows.getString(2))
                        .orderingGroup(rows.getString(3))
                        .body(rows.getBytes(4))));
            }
        }
        if (sends.isEmpty()) {
            return false;
        }
        sends.forEach(CompletableFuture::join);
        try (Statement delete = connection.createStatement()) {
            delete.executeUpdate("DELETE FROM plain_outbox WHERE id IN (" + ids + ")");
        }
        return true;
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            relay.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
