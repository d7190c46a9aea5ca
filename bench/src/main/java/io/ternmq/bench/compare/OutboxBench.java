package io.ternmq.bench.compare;

import com.zaxxer.hikari.HikariDataSource;
import io.ternmq.TernMQ;
import io.ternmq.bench.jdbc.OutboxBacklog;
import io.ternmq.bench.jdbc.OutboxLoad;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.PrintStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Compares the outbox, and the joined sends of a database queue, with a plain table that has one relay thread. Prints
 * one line for each database and part; bench/README.md explains them.
 *
 * <pre>
 *   --tern DIR   --work DIR   --databases mysql,postgresql   --parts saturated,paced,drain,joined,heap
 *   --seconds 5 a load   --threads 64   --rate 500   --backlog 40000   --thousands 100 of large messages   --profile
 * </pre>
 */
public final class OutboxBench {

    private static final List<String> PARTS = List.of("saturated", "paced", "drain", "joined", "heap");
    private static final String ADDRESS = "tern://127.0.0.1:" + Ports.NAME_SERVER;

    /** The pool's connections beyond those of the committing threads, for the relay. */
    private static final int RELAY_CONNECTIONS = 8;

    private static final List<String> SMALL_HEAP =
            List.of("-Xmx32m", "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError");

    private final PrintStream out;
    private final TernMq tern;
    private final Tool tool;
    private final List<String> databases;
    private final List<String> parts;
    private final OutboxLoad.Shape shape;
    private final int thousands;
    private final boolean profiles;

    public OutboxBench(Options options, PrintStream out) {
        this.out = out;
        Path work = options.directory("work");
        tern = new TernMq(options.directory("tern"), work);
        tool = new Tool(work);
        databases = options.someOf("databases", "mysql,postgresql", List.of("mysql", "postgresql", "mariadb"));
        parts = options.someOf("parts", String.join(",", PARTS), PARTS);
        shape = new OutboxLoad.Shape(
                options.positiveCount("threads", 64),
                options.positiveCount("rate", 500),
                Duration.ofSeconds(options.positiveCount("seconds", 5)),
                options.positiveCount("backlog", 40_000));
        thousands = options.positiveCount("thousands", 100);
        profiles = options.flag("profile");
        options.rejectUnknown();
    }

    public int run() throws Exception {
        Children.endWithThisProcess();
        for (String name : databases) {
            var _ = kind(name).programs(); // a missing database fails the run at its start
        }
        List<String> speedParts =
                parts.stream().filter(part -> !part.equals("heap")).toList();
        if (!speedParts.isEmpty()) {
            Server server = tern.start(Flush.SYNC);
            try (server) {
                for (String name : databases) {
                    measureSpeed(name, speedParts);
                }
            }
        }
        if (parts.contains("heap")) {
            for (String name : databases) {
                print(name, "heap", measureHeap(kind(name)));
            }
        }
        return 0;
    }

    private static DatabaseKind kind(String name) {
        return DatabaseKind.valueOf(name.toUpperCase(Locale.ROOT));
    }

    private static HikariDataSource pool(String url, int connections) {
        var pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setAutoCommit(false);
        pool.setMaximumPoolSize(connections);
        return pool;
    }

    /** Otherwise the pool would still connect during the first load. */
    private static void connectAll(HikariDataSource pool) throws SQLException {
        List<Connection> connections = new ArrayList<>();
        while (connections.size() < pool.getMaximumPoolSize()) {
            connections.add(pool.getConnection());
        }
        for (Connection each : connections) {
            each.close();
        }
    }

    /** The tables get a database of their own, because MySQL uses no index condition pushdown in its system schema. */
    private void measureSpeed(String name, List<String> speedParts) throws Exception {
        try (DatabaseServer database = DatabaseServer.durable(kind(name));
                var pool = pool(database.createDatabase("shop"), shape.threads() + RELAY_CONNECTIONS);
                TernMQ observer = TernMQ.open(ADDRESS)) {
            connectAll(pool);
            var load = new OutboxLoad(kind(name), database, pool, ADDRESS, observer, shape, profiles ? out : null);
            for (String part : speedParts) {
                print(
                        name,
                        part,
                        switch (part) {
                            case "saturated" -> load.saturated();
                            case "paced" -> load.paced();
                            case "drain" -> load.drain();
                            default -> load.joined();
                        });
            }
        }
    }

    /** Neither the database nor the server flushes, because only the application's memory is measured. */
    private JsonLine measureHeap(DatabaseKind kind) throws Exception {
        try (DatabaseServer database = DatabaseServer.own(kind)) {
            try (var pool = pool(database.url(), RELAY_CONNECTIONS)) {
                OutboxBacklog.create(kind, database, pool, ADDRESS, thousands);
            }
            try (Tool.Running application =
                    tool.start("outbox-backlog", List.of("--url", database.url(), "--address", ADDRESS), SMALL_HEAP)) {
                JsonLine result = application.nextLine();
                Server server = tern.start(Flush.ASYNC);
                try (server;
                        TernMQ observer = TernMQ.open(ADDRESS)) {
                    return result.putAll(application.nextLine())
                            .put("backlog", (long) thousands * OutboxBacklog.SENT)
                            .put("body_bytes", OutboxBacklog.BODY_BYTES)
                            .put(
                                    "relayed",
                                    observer.admin()
                                            .topic(OutboxBacklog.TOPIC)
                                            .orElseThrow()
                                            .messages());
                }
            }
        } finally {
            Directories.recreate(tern.dataDirectory());
        }
    }

    private void print(String database, String part, JsonLine result) {
        out.println(new JsonLine()
                .put("tool", "outbox")
                .put("database", database)
                .put("part", part)
                .putAll(result));
        out.flush();
    }
}
