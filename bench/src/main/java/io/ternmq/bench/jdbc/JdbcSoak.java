package io.ternmq.bench.jdbc;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.PrintStream;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Checks whether a database queue slows down during a long-running transaction. Measures peak throughput at the start
 * and at the end, and sends the remaining messages evenly in between. Prints one line per database. Each database is a
 * private server with durable commits. On a busy machine, rely on ratio_database_cpu, which compares the CPU time per
 * message; below 1 is better.
 * <pre>
 *   --seconds 3600   --messages 10000000 in all   --measured 60 seconds at the beginning and at the end
 *   --size 1024   --databases postgresql,mariadb   --held false to compare with no such transaction
 * </pre>
 */
public final class JdbcSoak {
    private static final int SENDERS = 8;
    private static final int WARM_UP_SECONDS = 10;
    private static final int REPORT_SECONDS = 60;

    /**
     * The run fails if no message is consumed for this long. This time exceeds both the send timeout and the time until
     * a disconnected consumer's messages are redelivered.
     */
    private static final long STALL_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Options options;
    private final PrintStream out;

    public JdbcSoak(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /**
     * The result of a phase at peak load.
     *
     * @param perSecond messages sent and consumed
     * @param cpuMicros CPU time per message in this process
     * @param databaseMicros CPU time per message in the database
     */
    private record Speed(double perSecond, double cpuMicros, double databaseMicros) {}

    /** A queue with its database and message counters. */
    private record Soaked(DatabaseServer server, DatabaseQueue queue, AtomicLong sent, AtomicLong handled) {}

    public int run() throws Exception {
        int seconds = options.count("seconds", 3_600);
        int messages = options.count("messages", 10_000_000);
        int measured = options.count("measured", 60);
        int bodyBytes = options.count("size", 1_024);
        boolean isHeld = options.text("held", "true").equals("true");
        List<DatabaseKind> databases = JdbcBench.databases(options);
        // --work is accepted but ignored: each database server uses its own temporary directory.
        var _ = options.text("work", "");
        options.rejectUnknown();
        if (seconds < WARM_UP_SECONDS + 2 * measured) {
            throw new IllegalArgumentException("--seconds: " + seconds + " (expected: at least "
                    + (WARM_UP_SECONDS + 2 * measured) + ", to warm up and to measure twice)");
        }
        for (DatabaseKind kind : databases) {
            try (DatabaseServer server = DatabaseServer.durable(kind);
                    Connection holder = server.connect();
                    DatabaseQueue queue = new TernQueue(server.url(), bodyBytes, message -> message)) {
                if (isHeld) {
                    JdbcBench.hold(holder);
                }
                soak(kind, new Soaked(server, queue, new AtomicLong(), new AtomicLong()), seconds, messages, measured);
            }
        }
        return 0;
    }

    private void soak(DatabaseKind kind, Soaked soaked, int seconds, int messages, int measured) throws Exception {
        long beganNanos = System.nanoTime();
        soaked.queue().consume(sentNanos -> soaked.handled().incrementAndGet());
        send(soaked, WARM_UP_SECONDS, 0);
        Speed first = speed(soaked, measured);
        long endNanos = beganNanos + TimeUnit.SECONDS.toNanos(seconds - measured);
        while (System.nanoTime() < endNanos || soaked.sent().get() < messages) {
            System.err.printf(
                    "%s: %,d messages in %,d s; %,.0f a second at first%n",
                    JdbcBench.name(kind),
                    soaked.handled().get(),
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos),
                    first.perSecond());
            spread(soaked, messages - soaked.sent().get(), endNanos - System.nanoTime());
        }
        Speed last = speed(soaked, measured);
        out.println(new JsonLine()
                .put("tool", "jdbc-soak")
                .put("database", JdbcBench.name(kind))
                .put("messages", soaked.handled().get())
                .put("seconds", (System.nanoTime() - beganNanos) / 1e9)
                .put("first_msg_s", first.perSecond())
                .put("last_msg_s", last.perSecond())
                .put("ratio", last.perSecond() / first.perSecond())
                .put("first_cpu_us", first.cpuMicros())
                .put("last_cpu_us", last.cpuMicros())
                .put("first_database_cpu_us", first.databaseMicros())
                .put("last_database_cpu_us", last.databaseMicros())
                .put("ratio_database_cpu", last.databaseMicros() / first.databaseMicros()));
        out.flush();
    }

    /**
     * Sends for one report interval, at the rate that spreads the remaining messages evenly over the remaining time.
     * If no time remains, sends at full speed.
     */
    private static void spread(Soaked soaked, long messagesLeft, long nanosLeft) throws InterruptedException {
        long now = Math.max(1, Math.min(REPORT_SECONDS, TimeUnit.NANOSECONDS.toSeconds(nanosLeft)));
        if (messagesLeft <= 0) {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(now));
        } else {
            send(soaked, now, Math.max(0, nanosLeft) / messagesLeft * SENDERS);
        }
    }

    private static Speed speed(Soaked soaked, int seconds) throws InterruptedException {
        long before = soaked.handled().get();
        Duration cpu = cpuTime();
        Duration databaseCpu = soaked.server().cpuTime();
        long beganNanos = System.nanoTime();
        send(soaked, seconds, 0);
        double took = (System.nanoTime() - beganNanos) / 1e9;
        long messages = soaked.handled().get() - before;
        return new Speed(
                messages / took,
                JdbcBench.micros(cpu, cpuTime(), messages),
                JdbcBench.micros(databaseCpu, soaked.server().cpuTime(), messages));
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /** Returns once all sent messages are consumed. */
    private static void send(Soaked soaked, long seconds, long pauseNanos) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < SENDERS; i++) {
            Thread thread = new Thread(() -> {
                try {
                    JdbcBench.sendAsync(soaked.queue(), endNanos, soaked.sent(), pauseNanos);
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
        awaitHandled(soaked);
    }

    private static void awaitHandled(Soaked soaked) {
        long handled = -1;
        long changedNanos = System.nanoTime();
        while (soaked.handled().get() < soaked.sent().get()) {
            if (soaked.handled().get() != handled) {
                handled = soaked.handled().get();
                changedNanos = System.nanoTime();
            } else if (System.nanoTime() - changedNanos > STALL_NANOS) {
                throw new IllegalStateException(
                        "handled: " + handled + " messages (expected: " + soaked.sent() + ", as many as were sent)");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }
}
