package io.ternmq.bench.jdbc;

import io.ternmq.Message;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Compares TernMQ's database queue with a polled table. Each gets a private database server with
 * durable commits; producers and consumers run in this process. Prints one line per queue and load. cpu_us and
 * database_cpu_us are the CPU time per message in this process and in the database, which stay comparable on a busy
 * machine.
 * <pre>
 *   --seconds 6 a load   --warmup SECONDS   --size 1024   --databases postgresql,mariadb
 *   --queues ternmq,polled-table   --loads async,waiting,steady,held (or delayed,keyed)
 * </pre>
 */
public final class JdbcBench {
    private static final int THREADS = 64;
    private static final int SENDERS = 8;
    private static final int IN_FLIGHT_EACH = 64;
    private static final int STEADY = 1_000;
    private static final Duration DELAY = Duration.ofHours(1);
    private static final long SLOWEST_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Options options;
    private final PrintStream out;

    public JdbcBench(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    @FunctionalInterface
    private interface QueueFactory {
        DatabaseQueue create(String url) throws Exception;
    }

    private enum Load {
        /** Eight threads, each with 64 sends in flight. */
        ASYNC,
        /** 64 threads that send synchronously. */
        WAITING,
        /** A thousand messages a second. */
        STEADY,
        /**
         * Like {@link #ASYNC}, while an unrelated database transaction, begun before the first message, stays open.
         */
        HELD,
        /** Like {@link #ASYNC}, with a delay of an hour. Only TernMQ's queue runs it. */
        DELAYED,
        /** Like {@link #DELAYED}, and each message is a keyed job with a new key. */
        KEYED
    }

    private enum Queue {
        TERNMQ,
        POLLED_TABLE
    }

    public int run() throws Exception {
        int seconds = options.count("seconds", 6);
        int warmUpSeconds = options.count("warmup", seconds);
        int bodyBytes = options.count("size", 1_024);
        List<DatabaseKind> databases = databases(options);
        List<Queue> queues = chosen(options, Queue.class, "queues", "ternmq,polled-table");
        List<Load> loads = chosen(options, Load.class, "loads", "async,waiting,steady,held");
        // --work is accepted but ignored: each database server uses its own temporary directory.
        var _ = options.text("work", "");
        options.rejectUnknown();
        if ((loads.contains(Load.DELAYED) || loads.contains(Load.KEYED)) && !queues.equals(List.of(Queue.TERNMQ))) {
            throw new IllegalArgumentException(
                    "--queues: '" + options.text("queues", "") + "' (expected with delayed or keyed: ternmq)");
        }
        for (DatabaseKind kind : databases) {
            for (Queue queue : queues) {
                for (Load load : loads) {
                    QueueFactory factory = switch (queue) {
                        case TERNMQ -> url -> new TernQueue(url, bodyBytes, shape(load));
                        case POLLED_TABLE -> url -> new PolledTable(url, bodyBytes);
                    };
                    measure(kind, queue, load, warmUpSeconds, seconds, factory);
                }
            }
        }
        return 0;
    }

    private static UnaryOperator<Message> shape(Load load) {
        var jobCount = new AtomicLong();
        return switch (load) {
            case DELAYED -> message -> message.delay(DELAY);
            case KEYED -> message -> message.delay(DELAY).replacing("job-" + jobCount.incrementAndGet());
            case ASYNC, WAITING, STEADY, HELD -> UnaryOperator.identity();
        };
    }

    static List<DatabaseKind> databases(Options options) {
        return chosen(options, DatabaseKind.class, "databases", "postgresql,mariadb");
    }

    private static <E extends Enum<E>> List<E> chosen(Options options, Class<E> type, String key, String defaultValue) {
        List<E> chosen = new ArrayList<>();
        for (String name : options.text(key, defaultValue).split(",", -1)) {
            chosen.add(Arrays.stream(type.getEnumConstants())
                    .filter(each -> name(each).equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("--" + key + ": '" + name + "' (expected: one of "
                            + Arrays.stream(type.getEnumConstants())
                                    .map(JdbcBench::name)
                                    .toList()
                            + ")")));
        }
        return chosen;
    }

    static String name(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private void measure(DatabaseKind kind, Queue name, Load load, int warmUpSeconds, int seconds, QueueFactory factory)
            throws Exception {
        try (DatabaseServer server = DatabaseServer.durable(kind);
                Connection holder = server.connect();
                DatabaseQueue queue = factory.create(server.url())) {
            if (load == Load.HELD) {
                hold(holder);
            }
            Histogram latencies = new ConcurrentHistogram(SLOWEST_NANOS, 3);
            AtomicLong handled = new AtomicLong();
            queue.consume(sentNanos -> {
                latencies.recordValue(Math.min(SLOWEST_NANOS, System.nanoTime() - sentNanos));
                handled.incrementAndGet();
            });
            send(queue, load, warmUpSeconds);
            latencies.reset();
            long before = handled.get();
            Duration cpu = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
            Duration databaseCpu = server.cpuTime();
            long beganNanos = System.nanoTime();
            long sent = send(queue, load, seconds);
            double took = (System.nanoTime() - beganNanos) / 1e9;
            out.println(new JsonLine()
                    .put("tool", "jdbc")
                    .put("database", name(kind))
                    .put("queue", name(name))
                    .put("load", name(load))
                    .put("sent_msg_s", sent / took)
                    .put("handled_msg_s", (handled.get() - before) / took)
                    .put("median_ms", latencies.getValueAtPercentile(50) / 1e6)
                    .put("p99_ms", latencies.getValueAtPercentile(99) / 1e6)
                    .put(
                            "cpu_us",
                            micros(
                                    cpu,
                                    ProcessHandle.current()
                                            .info()
                                            .totalCpuDuration()
                                            .orElse(cpu),
                                    sent))
                    .put("database_cpu_us", micros(databaseCpu, server.cpuTime(), sent)));
            out.flush();
        }
    }

    static double micros(Duration before, Duration after, long messages) {
        return after.minus(before).toNanos() / 1e3 / Math.max(1, messages);
    }

    /** Opens a transaction that has read and written, so that the database must retain old row versions for it. */
    static void hold(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE held (n int)");
            connection.setAutoCommit(false);
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            statement.execute("INSERT INTO held VALUES (1)");
            statement.execute("SELECT count(*) FROM held");
        }
    }

    /** Returns the number of messages stored. */
    private static long send(DatabaseQueue queue, Load load, int seconds) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        AtomicLong sent = new AtomicLong();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < (load == Load.WAITING ? THREADS : SENDERS); i++) {
            Thread thread = new Thread(() -> {
                try {
                    switch (load) {
                        case ASYNC, HELD, DELAYED, KEYED -> sendAsync(queue, endNanos, sent, 0);
                        case WAITING -> sendSync(queue, endNanos, sent);
                        case STEADY -> sendSteadily(queue, endNanos, sent);
                    }
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
            threads.add(thread);
            thread.start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        return sent.get();
    }

    /** @param pauseNanos the minimum interval between sends */
    static void sendAsync(DatabaseQueue queue, long endNanos, AtomicLong sent, long pauseNanos) throws Exception {
        Semaphore permits = new Semaphore(IN_FLIGHT_EACH);
        ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
        for (long next = System.nanoTime(); System.nanoTime() < endNanos; next += pauseNanos) {
            while (pauseNanos > 0 && System.nanoTime() < next) {
                LockSupport.parkNanos(next - System.nanoTime());
            }
            permits.acquire();
            CompletableFuture<?> _ = queue.sendAsync(System.nanoTime()).whenComplete((receipt, failure) -> {
                if (failure == null) {
                    sent.incrementAndGet();
                } else {
                    failures.add(failure);
                }
                permits.release();
            });
        }
        permits.acquire(IN_FLIGHT_EACH);
        if (!failures.isEmpty()) {
            System.err.println(failures.size() + " sends failed and are not counted; the first: " + failures.peek());
        }
    }

    private static void sendSync(DatabaseQueue queue, long endNanos, AtomicLong sent) throws Exception {
        while (System.nanoTime() < endNanos) {
            queue.send(System.nanoTime());
            sent.incrementAndGet();
        }
    }

    private static void sendSteadily(DatabaseQueue queue, long endNanos, AtomicLong sent) throws Exception {
        long pauseNanos = TimeUnit.SECONDS.toNanos(1) * SENDERS / STEADY;
        for (long next = System.nanoTime(); next < endNanos; next += pauseNanos) {
            while (System.nanoTime() < next) {
                LockSupport.parkNanos(next - System.nanoTime());
            }
            queue.send(next);
            sent.incrementAndGet();
        }
    }
}
