package io.ternmq.bench.jdbc;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.TernMQ;
import io.ternmq.bench.measure.JsonLine;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Places orders: each is a transaction that inserts a row, and a message of 1 KB with one of 10,000 ordering keys. A
 * latency runs from the planned start of the transaction to the consumer's handler. What the outbox adds is the
 * difference from sending directly after the commit.
 */
public final class OutboxLoad {

    private static final int BODY_BYTES = 1_024;
    private static final int KEYS = 10_000;
    private static final long DRAIN_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final DataSource pool;
    private final TernMQ shop;
    private final Producer direct;
    private final String topic;
    private final AtomicLong committed = new AtomicLong();
    private final AtomicLong handled = new AtomicLong();
    private final Histogram latencies = new ConcurrentHistogram(3);

    /** @param shop has an outbox in the pool's database */
    public OutboxLoad(DataSource pool, TernMQ shop, TernMQ billing, String topic) throws SQLException {
        this.pool = pool;
        this.shop = shop;
        this.direct = shop.producer().timeout(Duration.ofSeconds(30)).open();
        this.topic = topic;
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE orders (customer int, placed bigint)");
        }
        shop.admin().putTopic(topic, 8);
        billing.consumer("billing-" + topic)
                .on(topic, order -> {
                    latencies.recordValue(
                            System.nanoTime() - ByteBuffer.wrap(order.body()).getLong());
                    handled.incrementAndGet();
                })
                .start();
    }

    public JsonLine measure(int threads, int rate, Duration length) throws Exception {
        place(threads, 0, length, true); // warms up
        drain();
        place(threads, rate, length.dividedBy(4), false);
        drain();
        var result = new JsonLine().put("tool", "outbox");

        long before = committed.get();
        place(threads, 0, length, true);
        double seconds = length.toNanos() / 1e9;
        result.put("committed_msg_s", (committed.get() - before) / seconds)
                .put("relayed_msg_s", (handled.get() - before) / seconds)
                .put("drain_ms", drain() / 1e6)
                .put("saturated_p99_ms", percentileMs(99));

        place(threads, rate, length, false);
        drain();
        double directMs = percentileMs(99);
        result.put("direct_median_ms", percentileMs(50)).put("direct_p99_ms", directMs);

        place(threads, rate, length, true);
        drain();
        return result.put("outbox_median_ms", percentileMs(50))
                .put("outbox_p99_ms", percentileMs(99))
                .put("added_p99_ms", percentileMs(99) - directMs);
    }

    private double percentileMs(int percent) {
        return latencies.getValueAtPercentile(percent) / 1e6;
    }

    /** Returns how long the consumer took to get the rest. */
    private long drain() {
        long startNanos = System.nanoTime();
        while (handled.get() < committed.get()) {
            if (System.nanoTime() - startNanos > DRAIN_NANOS_MAX) {
                throw new IllegalStateException("only " + handled + " of " + committed + " orders have arrived");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return System.nanoTime() - startNanos;
    }

    /** @param rate orders a second; 0 for as many as the threads can commit */
    private void place(int threads, int rate, Duration length, boolean joins) throws Exception {
        latencies.reset();
        long startNanos = System.nanoTime();
        var tickets = new AtomicLong();
        List<Callable<Boolean>> loops = new ArrayList<>();
        while (loops.size() < threads) {
            loops.add(() -> {
                while (true) {
                    long dueNanos = rate == 0
                            ? System.nanoTime()
                            : startNanos + TimeUnit.SECONDS.toNanos(tickets.getAndIncrement()) / rate;
                    if (dueNanos - startNanos >= length.toNanos()) {
                        return true;
                    }
                    while (System.nanoTime() - dueNanos < 0) {
                        LockSupport.parkNanos(dueNanos - System.nanoTime());
                    }
                    placeOne(dueNanos, joins);
                }
            });
        }
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try {
            for (Future<Boolean> loop : executor.invokeAll(loops)) {
                loop.get();
            }
        } finally {
            executor.shutdown();
        }
    }

    private void placeOne(long dueNanos, boolean joins) throws SQLException {
        int customer = ThreadLocalRandom.current().nextInt(KEYS);
        byte[] body = new byte[BODY_BYTES];
        ThreadLocalRandom.current().nextBytes(body);
        Message order = Message.to(topic)
                .orderingGroup("customer-" + customer)
                .body(ByteBuffer.wrap(body).putLong(dueNanos).array());
        try (Connection connection = pool.getConnection();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO orders VALUES (?, ?)")) {
            connection.setAutoCommit(false);
            insert.setInt(1, customer);
            insert.setLong(2, dueNanos);
            insert.executeUpdate();
            if (joins) {
                shop.joining(connection).send(order);
            }
            connection.commit();
        }
        if (!joins) {
            direct.send(order);
        }
        committed.incrementAndGet();
    }
}
