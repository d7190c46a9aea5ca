package io.ternmq.bench.jdbc;

import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.PrintStream;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import javax.sql.DataSource;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of {@link Orders} through TernMQ and through a {@link PlainOutbox} in turn. Only the one that is
 * being measured runs. Each method returns one result with the figures of both.
 */
public final class OutboxLoad {

    private static final Duration ARRIVAL_MAX = Duration.ofMinutes(5);
    private static final Duration ARRIVAL_POLL = Duration.ofMillis(20);

    /** The time in which a database finishes the work that a load has left, such as purging deleted rows. */
    private static final Duration SETTLING = Duration.ofSeconds(1);

    private static final int PARTITIONS = 8;

    private final DatabaseKind kind;
    private final DatabaseServer database;
    private final DataSource pool;
    private final String address;
    private final TernMQ observer;
    private final Shape shape;
    private final Orders orders;
    private final @Nullable StatementProfile profile;

    /**
     * @param rate orders a second in the paced loads
     * @param length of one load
     * @param backlog the number of messages to drain
     */
    public record Shape(int threads, int rate, Duration length, int backlog) {}

    private enum Contender {
        PLAIN,
        TERNMQ;

        String key(String figure) {
            return JdbcBench.name(this) + '_' + figure;
        }
    }

    /** A contender that runs. */
    private record Running(Orders.Sender sender, Runnable stop) implements AutoCloseable {
        @Override
        public void close() {
            stop.run();
        }
    }

    /**
     * @param arrivedAtEnd how many messages had arrived when the threads stopped
     * @param cpuUs the database's CPU time for each order, until all messages had arrived
     */
    private record Outcome(long committed, long arrivedAtEnd, double cpuUs) {}

    /**
     * @param pool lends connections that are not in auto-commit mode
     * @param observer a client of the server at the address
     * @param profiles where to print the statements of each load on MySQL; null for nowhere
     */
    public OutboxLoad(
            DatabaseKind kind,
            DatabaseServer database,
            DataSource pool,
            String address,
            TernMQ observer,
            Shape shape,
            @Nullable PrintStream profiles)
            throws SQLException {
        this.kind = kind;
        this.database = database;
        this.pool = pool;
        this.address = address;
        this.observer = observer;
        this.shape = shape;
        this.orders = new Orders(pool);
        this.profile = profiles == null || kind != DatabaseKind.MYSQL ? null : new StatementProfile(database, profiles);
        PlainOutbox.createTable(pool, kind.isPostgres());
    }

    /** All threads commit as fast as they can. */
    public JsonLine saturated() throws Exception {
        JsonLine result = new JsonLine();
        double ordersUs = ordersAloneUs(0);
        Map<Contender, Double> addedUs = new EnumMap<>(Contender.class);
        for (Contender each : Contender.values()) {
            String topic = topic("saturated", each);
            try (Running outbox = outbox(each)) {
                warmUp(outbox, topic, () -> stored(topic));
                Outcome outcome = measure(outbox.sender(), topic, 0, () -> stored(topic));
                result.put(each.key("committed_s"), outcome.committed() / seconds())
                        .put(each.key("relayed_pct"), 100.0 * outcome.arrivedAtEnd() / outcome.committed());
                addedUs.put(each, outcome.cpuUs() - ordersUs);
            }
        }
        return compare(result.put("order_cpu_us", ordersUs), "cpu_us", addedUs);
    }

    /** Orders come at a fixed rate. A latency ends in the handler of a consumer of the server. */
    public JsonLine paced() throws Exception {
        JsonLine result = new JsonLine();
        double ordersUs = ordersAloneUs(shape.rate());
        Map<Contender, Double> addedUs = new EnumMap<>(Contender.class);
        for (Contender each : Contender.values()) {
            String topic = topic("paced", each);
            Histogram latencies = new ConcurrentHistogram(3);
            Subscription consumer = consume(observer, topic, latencies);
            try (consumer;
                    Running outbox = outbox(each)) {
                warmUp(outbox, topic, latencies::getTotalCount);
                latencies.reset();
                Outcome outcome = measure(outbox.sender(), topic, shape.rate(), latencies::getTotalCount);
                result.put(each.key("median_ms"), percentileMs(latencies, 50))
                        .put(each.key("p99_ms"), percentileMs(latencies, 99));
                addedUs.put(each, outcome.cpuUs() - ordersUs);
            }
        }
        return compare(result.put("order_cpu_us", ordersUs), "cpu_us", addedUs);
    }

    /** A relay starts with a backlog. Its first run warms it up. */
    public JsonLine drain() throws Exception {
        Map<Contender, Double> rates = new EnumMap<>(Contender.class);
        for (Contender each : Contender.values()) {
            var _ = drain(each, topic("warm", each), shape.backlog() / 2);
            rates.put(each, drain(each, topic("drain", each), shape.backlog()));
        }
        return compare(new JsonLine(), "msg_s", rates);
    }

    private double drain(Contender contender, String topic, int count) throws Exception {
        try (TernMQ sender =
                TernMQ.at(address).outbox(pool).set("outbox.relay", "false").open()) {
            orders.fill(
                    contender == Contender.PLAIN ? PlainOutbox::send : joining(sender),
                    topic,
                    count,
                    Orders.BODY_BYTES);
        }
        resetProfile();
        Running outbox = outbox(contender);
        try (outbox) {
            long early = await(() -> stored(topic), 1); // the time to connect does not count
            long beganNanos = System.nanoTime();
            await(() -> stored(topic), count);
            double rate = (count - early) * 1e9 / (System.nanoTime() - beganNanos);
            printProfile(topic, count);
            return rate;
        }
    }

    /** The messages stay in the database, and a latency ends in a handler in this process. No server takes part. */
    public JsonLine joined() throws Exception {
        JsonLine result = new JsonLine();
        Map<Contender, Double> pacedMs = new EnumMap<>(Contender.class);
        Map<Contender, Double> saturatedMs = new EnumMap<>(Contender.class);
        for (Contender each : Contender.values()) {
            String topic = "joined-" + JdbcBench.name(each);
            Histogram latencies = new ConcurrentHistogram(3);
            try (Running queue = queue(each, topic, latencies)) {
                warmUp(queue, topic, latencies::getTotalCount);
                latencies.reset();
                Outcome paced = measure(queue.sender(), topic, shape.rate(), latencies::getTotalCount);
                pacedMs.put(each, percentileMs(latencies, 50));
                latencies.reset();
                Outcome saturated = measure(queue.sender(), topic, 0, latencies::getTotalCount);
                saturatedMs.put(each, percentileMs(latencies, 50));
                result.put(each.key("paced_cpu_us"), paced.cpuUs())
                        .put(each.key("committed_s"), saturated.committed() / seconds());
            }
        }
        return compare(compare(result, "paced_median_ms", pacedMs), "saturated_median_ms", saturatedMs);
    }

    private Running outbox(Contender contender) {
        if (contender == Contender.TERNMQ) {
            TernMQ mq = TernMQ.at(address).outbox(pool).open();
            return new Running(joining(mq), mq::close);
        }
        TernMQ mq = TernMQ.open(address);
        PlainOutbox plain = new PlainOutbox(pool, mq::sendAsync);
        return new Running(PlainOutbox::send, () -> {
            plain.close();
            mq.close();
        });
    }

    private Running queue(Contender contender, String topic, Histogram latencies) {
        if (contender == Contender.TERNMQ) {
            TernMQ mq = TernMQ.at("jdbc:").using(pool).set("prefix", "queue_").open();
            mq.admin().putTopic(topic, PARTITIONS);
            var _ = consume(mq, topic, latencies);
            return new Running(joining(mq), mq::close);
        }
        PlainOutbox plain = new PlainOutbox(pool, message -> {
            record(latencies, (byte[]) message.body());
            return CompletableFuture.allOf();
        });
        return new Running(PlainOutbox::send, plain::close);
    }

    static Orders.Sender joining(TernMQ mq) {
        return (transaction, message) -> mq.joining(transaction).send(message);
    }

    private static Subscription consume(TernMQ mq, String topic, Histogram latencies) {
        return mq.consumer(topic)
                .on(topic, order -> record(latencies, order.body()))
                .start();
    }

    private static void record(Histogram latencies, byte[] body) {
        latencies.recordValue(System.nanoTime() - Orders.placedNanos(body));
    }

    private String topic(String part, Contender contender) {
        String topic = String.join("-", JdbcBench.name(kind), part, JdbcBench.name(contender));
        observer.admin().putTopic(topic, PARTITIONS);
        return topic;
    }

    private long stored(String topic) {
        return observer.admin().topic(topic).orElseThrow().messages();
    }

    private void warmUp(Running running, String topic, LongSupplier arrived) throws Exception {
        await(arrived, orders.place(running.sender(), topic, shape.threads(), 0, shape.length()));
        LockSupport.parkNanos(SETTLING.toNanos());
    }

    /** Returns the database's CPU time for an order without a message. */
    private double ordersAloneUs(int rate) throws Exception {
        Orders.Sender none = (transaction, message) -> {};
        var _ = orders.place(none, "none", shape.threads(), 0, SETTLING);
        Duration before = database.cpuTime();
        long committed = orders.place(none, "none", shape.threads(), rate, shape.length());
        LockSupport.parkNanos(SETTLING.toNanos());
        return JdbcBench.micros(before, database.cpuTime(), committed);
    }

    private Outcome measure(Orders.Sender sender, String topic, int rate, LongSupplier arrived) throws Exception {
        resetProfile();
        long earlier = arrived.getAsLong();
        Duration before = database.cpuTime();
        long committed = orders.place(sender, topic, shape.threads(), rate, shape.length());
        long arrivedAtEnd = arrived.getAsLong() - earlier;
        await(arrived, earlier + committed);
        LockSupport.parkNanos(SETTLING.toNanos());
        double cpuUs = JdbcBench.micros(before, database.cpuTime(), committed);
        printProfile(topic, committed);
        return new Outcome(committed, arrivedAtEnd, cpuUs);
    }

    private void resetProfile() {
        if (profile != null) {
            profile.reset();
        }
    }

    private void printProfile(String load, long messages) throws SQLException {
        if (profile != null) {
            profile.print(load, messages);
        }
    }

    /** Returns how many messages have arrived, once there are enough. */
    private static long await(LongSupplier arrived, long count) {
        long startNanos = System.nanoTime();
        while (true) {
            long found = arrived.getAsLong();
            if (found >= count) {
                return found;
            }
            if (System.nanoTime() - startNanos > ARRIVAL_MAX.toNanos()) {
                throw new IllegalStateException("only " + found + " of " + count + " messages have arrived");
            }
            LockSupport.parkNanos(ARRIVAL_POLL.toNanos());
        }
    }

    private double seconds() {
        return shape.length().toMillis() / 1e3;
    }

    private static double percentileMs(Histogram latencies, int percent) {
        return (double) latencies.getValueAtPercentile(percent) / TimeUnit.MILLISECONDS.toNanos(1);
    }

    private static JsonLine compare(JsonLine result, String figure, Map<Contender, Double> values) {
        values.forEach((contender, value) -> result.put(contender.key(figure), value));
        return result.put(
                figure + "_ratio",
                values.getOrDefault(Contender.TERNMQ, Double.NaN) / values.getOrDefault(Contender.PLAIN, Double.NaN));
    }
}
