package io.ternmq.bench.jdbc;

import io.ternmq.Message;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;

/**
 * Places orders. Each is a transaction that inserts a row, and sends a message with one of 10,000 ordering keys. The
 * message's body is random, and begins with the planned start of its transaction in {@link System#nanoTime}.
 */
final class Orders {

    static final int BODY_BYTES = 1_024;

    private static final int KEYS = 10_000;
    private static final int FILL_THREADS = 2;
    private static final int FILL_BATCH = 100;

    private final DataSource pool;

    /** Sends a message within a transaction. */
    interface Sender {
        void send(Connection transaction, Message message) throws SQLException;
    }

    Orders(DataSource pool) throws SQLException {
        this.pool = pool;
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS orders (customer int, placed bigint)");
            connection.commit();
        }
    }

    static long placedNanos(byte[] body) {
        return ByteBuffer.wrap(body).getLong();
    }

    /**
     * Returns the number of committed orders.
     *
     * @param rate orders a second; 0 for as many as the threads can commit
     */
    long place(Sender sender, String topic, int threads, int rate, Duration length)
            throws InterruptedException, ExecutionException {
        long startNanos = System.nanoTime();
        var tickets = new AtomicLong();
        return sum(threads, () -> {
            for (long count = 0; ; count++) {
                long dueNanos = rate == 0
                        ? System.nanoTime()
                        : startNanos + TimeUnit.SECONDS.toNanos(tickets.getAndIncrement()) / rate;
                if (dueNanos - startNanos >= length.toNanos()) {
                    return count;
                }
                while (System.nanoTime() - dueNanos < 0) {
                    LockSupport.parkNanos(dueNanos - System.nanoTime());
                }
                placeOne(sender, topic, dueNanos);
            }
        });
    }

    private void placeOne(Sender sender, String topic, long dueNanos) throws SQLException {
        int customer = ThreadLocalRandom.current().nextInt(KEYS);
        try (Connection connection = pool.getConnection();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO orders VALUES (?, ?)")) {
            insert.setInt(1, customer);
            insert.setLong(2, dueNanos);
            insert.executeUpdate();
            sender.send(connection, message(topic, customer, dueNanos, BODY_BYTES));
            connection.commit();
        }
    }

    /** Sends messages without orders, many in each transaction. */
    void fill(Sender sender, String topic, int count, int bodyBytes) throws InterruptedException, ExecutionException {
        var tickets = new AtomicLong();
        long _ = sum(FILL_THREADS, () -> {
            try (Connection connection = pool.getConnection()) {
                long sent = 0;
                while (tickets.getAndIncrement() < count) {
                    int customer = ThreadLocalRandom.current().nextInt(KEYS);
                    sender.send(connection, message(topic, customer, System.nanoTime(), bodyBytes));
                    if (++sent % FILL_BATCH == 0) {
                        connection.commit();
                    }
                }
                connection.commit();
                return sent;
            }
        });
    }

    private static Message message(String topic, int customer, long dueNanos, int bodyBytes) {
        byte[] body = new byte[bodyBytes];
        ThreadLocalRandom.current().nextBytes(body);
        return Message.to(topic)
                .orderingGroup("customer-" + customer)
                .body(ByteBuffer.wrap(body).putLong(dueNanos).array());
    }

    private static long sum(int threads, Callable<Long> loop) throws InterruptedException, ExecutionException {
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try {
            long sum = 0;
            for (Future<Long> each : executor.invokeAll(Collections.nCopies(threads, loop))) {
                sum += each.get();
            }
            return sum;
        } finally {
            executor.shutdown();
        }
    }
}
