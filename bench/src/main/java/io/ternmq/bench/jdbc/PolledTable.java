package io.ternmq.bench.jdbc;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;

/**
 * A queue as simple libraries build it. Each send inserts one row with an auto-increment id. Every two seconds, a
 * reader selects up to 100 rows after the last id it has seen. The reader misses rows whose transactions commit out of
 * id order.
 */
final class PolledTable implements DatabaseQueue {

    private static final int ROWS = 100;
    private static final long PAUSE_MS = 2_000;

    private final String url;
    private final int bodyBytes;
    private final Queue<Connection> idle = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;

    PolledTable(String url, int bodyBytes) throws SQLException {
        this.url = url;
        this.bodyBytes = bodyBytes;
        boolean isPostgres = url.startsWith("jdbc:postgresql");
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute("DROP TABLE IF EXISTS polled");
            statement.execute("CREATE TABLE polled (pos "
                    + (isPostgres ? "bigserial" : "bigint AUTO_INCREMENT") + " PRIMARY KEY, body "
                    + (isPostgres ? "bytea" : "blob") + ")");
        }
    }

    @Override
    public void consume(LongConsumer handler) {
        Thread reader = new Thread(() -> poll(handler), "polling");
        reader.setDaemon(true);
        reader.start();
    }

    private void poll(LongConsumer handler) {
        long last = 0;
        try (Connection connection = DriverManager.getConnection(url);
                PreparedStatement select = connection.prepareStatement(
                        "SELECT pos, body FROM polled WHERE pos > ? ORDER BY pos LIMIT " + ROWS)) {
            while (!closed) {
                select.setLong(1, last);
                try (ResultSet rows = select.executeQuery()) {
                    while (rows.next()) {
                        last = rows.getLong(1);
                        handler.accept(ByteBuffer.wrap(rows.getBytes(2)).getLong());
                    }
                }
                Thread.sleep(PAUSE_MS); // the pause between polls is what is measured here
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void send(long sentNanos) throws SQLException {
        Connection connection = idle.poll();
        if (connection == null) {
            connection = DriverManager.getConnection(url);
        }
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO polled (body) VALUES (?)")) {
            insert.setBytes(1, ByteBuffer.allocate(bodyBytes).putLong(sentNanos).array());
            insert.executeUpdate();
        }
        idle.add(connection);
    }

    @Override
    public void close() throws SQLException {
        closed = true;
        for (Connection connection : idle) {
            connection.close();
        }
    }
}
