package io.ternmq.bench.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import io.ternmq.TernMQ;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;

/**
 * An application whose outbox has a backlog of large messages, in a process of its own. It prints a line after some
 * seconds in which its server is down, and another when the backlog is relayed. It samples its live heap by a full
 * collection every second.
 *
 * <pre>
 *   --url JDBC-URL   --address tern://HOST:PORT
 * </pre>
 */
public final class OutboxBacklog {

    public static final String TOPIC = "backlog";
    public static final int BODY_BYTES = 50_000;

    /** This many messages are sent, and the database copies them. */
    public static final int SENT = 1_000;

    private static final int OUTAGE_SAMPLES = 5;
    private static final Duration SAMPLE_EVERY = Duration.ofSeconds(1);
    private static final double BYTES_PER_MB = 1 << 20;

    private final String url;
    private final String address;
    private final PrintStream out;
    private long liveBytesMax;

    public OutboxBacklog(Options options, PrintStream out) {
        this.url = options.text("url", "");
        this.address = options.text("address", "");
        this.out = out;
        options.rejectUnknown();
    }

    /** Stores {@link #SENT} messages so many times, and spares the database its logs of them. */
    public static void create(DatabaseKind kind, DatabaseServer database, DataSource pool, String address, int times)
            throws Exception {
        try (TernMQ mq =
                TernMQ.at(address).outbox(pool).set("outbox.relay", "false").open()) {
            database.execute(
                    switch (kind) {
                        case POSTGRESQL, PGBOUNCER -> new String[] {"ALTER TABLE tern_outbox_waiting SET UNLOGGED"};
                        case MYSQL ->
                            new String[] {
                                "ALTER INSTANCE DISABLE INNODB REDO_LOG", "SET GLOBAL binlog_row_image = MINIMAL"
                            };
                        case MARIADB -> new String[0];
                    });
            new Orders(pool).fill(OutboxLoad.joining(mq), TOPIC, SENT, BODY_BYTES);
        }
        database.execute("CREATE TABLE sent AS SELECT * FROM tern_outbox_waiting");
        for (int copy = 1; copy < times; copy++) {
            database.execute(
                    kind.isPostgres() ? "SELECT 1" : "SET sql_log_bin = 0",
                    "INSERT INTO tern_outbox_waiting (part, asked, due, id, sent_at, props, body) SELECT part, asked, due + "
                            + copy + ", CONCAT('copy-" + copy + "-', seq), sent_at, props, body FROM sent");
        }
    }

    public int run() throws Exception {
        try (var pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            TernMQ mq = TernMQ.at(address).outbox(pool).open();
            try (mq) {
                for (int i = 0; i < OUTAGE_SAMPLES; i++) {
                    sample();
                }
                print(new JsonLine().put("outage_live_heap_mb", liveBytesMax / BYTES_PER_MB));
                while (Queries.number(url, "SELECT coalesce(max(seq), 0) FROM tern_outbox_waiting") > 0) {
                    sample();
                }
            }
        }
        print(new JsonLine()
                .put("live_heap_mb", liveBytesMax / BYTES_PER_MB)
                .put("heap_limit_mb", Runtime.getRuntime().maxMemory() / BYTES_PER_MB));
        return 0;
    }

    private void sample() {
        LockSupport.parkNanos(SAMPLE_EVERY.toNanos());
        ManagementFactory.getMemoryMXBean().gc();
        long liveBytes = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(each -> each.getType() == MemoryType.HEAP)
                .mapToLong(each -> each.getCollectionUsage().getUsed())
                .sum();
        liveBytesMax = Math.max(liveBytesMax, liveBytes);
    }

    private void print(JsonLine line) {
        out.println(line);
        out.flush();
    }
}
