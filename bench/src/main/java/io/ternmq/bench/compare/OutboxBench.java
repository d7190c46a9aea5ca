package io.ternmq.bench.compare;

import com.zaxxer.hikari.HikariDataSource;
import io.ternmq.TernMQ;
import io.ternmq.bench.jdbc.OutboxLoad;
import io.ternmq.bench.measure.Options;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Runs {@link OutboxLoad} against a new server and a new database, both with durable commits. Prints one line for each
 * database.
 *
 * <pre>
 *   --tern DIR   --work DIR   --databases postgresql,mariadb   --seconds 8 a load   --threads 64   --rate 500
 * </pre>
 */
public final class OutboxBench {

    /** The pool's connections beyond those of the committing threads, for the relay. */
    private static final int RELAY_CONNECTIONS = 8;

    private final PrintStream out;
    private final Path tern;
    private final Path work;
    private final List<String> databases;
    private final Duration length;
    private final int threads;
    private final int rate;

    public OutboxBench(Options options, PrintStream out) {
        this.out = out;
        tern = options.directory("tern");
        work = options.directory("work");
        databases = options.someOf("databases", "postgresql,mariadb", List.of("postgresql", "mariadb", "mysql"));
        length = Duration.ofSeconds(options.positiveCount("seconds", 8));
        threads = options.positiveCount("threads", 64);
        rate = options.positiveCount("rate", 500);
        options.rejectUnknown();
    }

    public int run() throws Exception {
        Children.endWithThisProcess();
        Server server = new TernMq(tern, work).start(Flush.SYNC);
        try (server) {
            for (String name : databases) {
                measure(name);
            }
        }
        return 0;
    }

    private void measure(String name) throws Exception {
        try (DatabaseServer database = DatabaseServer.durable(DatabaseKind.valueOf(name.toUpperCase(Locale.ROOT)));
                var pool = new HikariDataSource()) {
            pool.setJdbcUrl(database.url());
            pool.setMaximumPoolSize(threads + RELAY_CONNECTIONS);
            String address = "tern://127.0.0.1:" + Ports.NAME_SERVER;
            try (TernMQ shop = TernMQ.at(address).outbox(pool).open();
                    TernMQ billing = TernMQ.open(address)) {
                out.println(new OutboxLoad(pool, shop, billing, "orders-" + name)
                        .measure(threads, rate, length)
                        .put("database", name));
                out.flush();
            }
        }
    }
}
