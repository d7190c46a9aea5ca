package io.ternmq.bench.compare;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** The tables of {@code docs/reference/PERFORMANCE.md}, in its order. */
final class PerformanceTables {
    private static final MathContext THREE_DIGITS = new MathContext(3);

    private final Results results;
    private final List<String> lines = new ArrayList<>();

    /** @param factor converts the measured unit into that of the label */
    private record Row(String label, String workload, String key, double factor) {
        Row(String label, String workload, String key) {
            this(label, workload, key, 1);
        }
    }

    private record Column(String title, ToDoubleFunction<Row> value, boolean isRatio) {
        String cell(Row row) {
            return isRatio ? ratio(value.applyAsDouble(row)) : number(value.applyAsDouble(row));
        }
    }

    private PerformanceTables(Results results) {
        this.results = results;
    }

    /** Returns Markdown, with a dash for each value that was not measured. */
    static List<String> lines(Results results) {
        var tables = new PerformanceTables(results);
        tables.latency("one server", 1);
        tables.latency("three nodes", 3);
        tables.events();
        tables.withRocketMqClient();
        tables.workQueues();
        tables.footprint();
        tables.others();
        return tables.lines;
    }

    private void latency(String title, int nodes) {
        Column ours = of("TernMQ", "ternmq-" + nodes);
        Column withFsync = of("Kafka with fsync", "kafka-fsync-" + nodes);
        Column without = of("Kafka without", "kafka-" + nodes);
        table(
                title,
                compared(ours, withFsync, without),
                new Row("median, ms", "warm", "p50_ms"),
                new Row("p99, ms", "warm", "p99_ms"),
                new Row("p99 of the first 10 s, ms", "cold", "p99_ms"),
                new Row("server CPU, µs/record", "warm", "server_us"),
                new Row("… of which JIT compiler", "warm", "jit_us"));
    }

    private void events() {
        table(
                "events",
                besidePeer("Kafka", "kafka"),
                new Row("zstd: sends/s", "zstd", "send_s"),
                new Row("… server CPU, µs/event", "zstd", "send_server_us"),
                new Row("… bytes written to disk/event", "zstd", "disk_bytes"),
                new Row("zstd: reads/s", "zstd", "read_s"),
                new Row("… server CPU, µs/event", "zstd", "read_server_us"),
                new Row("uncompressed: sends/s", "none", "send_s"),
                new Row("… server CPU, µs/event", "none", "send_server_us"),
                new Row("… bytes written to disk/event", "none", "disk_bytes"),
                new Row("uncompressed: reads/s", "none", "read_s"),
                new Row("… server CPU, µs/event", "none", "read_server_us"),
                new Row("ten consumers of each event: reads/s", "groups", "read_s"),
                new Row("… server CPU, µs/read", "groups", "read_server_us"));
    }

    private void withRocketMqClient() {
        String senders = Workload.SYNC_64_FORCED.label();
        String paced = Workload.END_TO_END_FORCED.label();
        table(
                "messages",
                besidePeer("RocketMQ", "rocketmq"),
                new Row("64 synchronous senders: sends/s", senders, "msg_s"),
                new Row("… server CPU, µs/message", senders, "server_us_msg"),
                new Row("… p99 of a send, ms", senders, "send_p99_us", 1e-3),
                new Row("1,000 messages/s: median to delivery, ms", paced, "e2e_p50_us", 1e-3),
                new Row("… p99, ms", paced, "e2e_p99_us", 1e-3),
                new Row("batches of 32 × 100 B: messages/s", Workload.BATCH_32_FORCED.label(), "msg_s"),
                new Row("a new group reads a backlog: messages/s", Workload.BACKLOG.label(), "msg_s"));
    }

    private void workQueues() {
        String full = Workload.WORK.label();
        String paced = Workload.PACED_WORK.label();
        table(
                "one server, 1 KB",
                compared(
                        of("TernMQ", WorkQueue.TERNMQ.label()),
                        of("RabbitMQ", WorkQueue.RABBITMQ.label()),
                        of("JetStream with fsync", WorkQueue.NATS_FSYNC.label()),
                        of("JetStream without", WorkQueue.NATS.label())),
                new Row("handled messages/s", full, "handled_msg_s"),
                new Row("… server CPU, µs/message", full, "server_us_msg"),
                new Row("500 messages/s: median to the handler, ms", paced, "e2e_p50_us", 1e-3),
                new Row("… p99, ms", paced, "e2e_p99_us", 1e-3),
                new Row("… server CPU, µs/message", paced, "server_us_msg"));
        table(
                "PostgreSQL, 200 B",
                compared(
                        of("TernMQ", WorkQueue.TERNMQ_IN_POSTGRESQL.label()),
                        of("db-scheduler", WorkQueue.DB_SCHEDULER.label()),
                        of("JobRunr", WorkQueue.JOBRUNR.label())),
                new Row("16 synchronous senders: handled jobs/s", Workload.JOBS.label(), "handled_msg_s"),
                new Row("100 jobs/s: median to the handler, ms", Workload.PACED_JOBS.label(), "e2e_p50_us", 1e-3),
                new Row("… p99, ms", Workload.PACED_JOBS.label(), "e2e_p99_us", 1e-3));
    }

    private void footprint() {
        table(
                "all processes",
                List.of(
                        of("TernMQ", "ternmq-1"),
                        of("Kafka", "kafka-1"),
                        of("RocketMQ", "rocketmq-1"),
                        of("TernMQ × 3", "ternmq-3"),
                        of("Kafka × 3", "kafka-3"),
                        of("RocketMQ × 3", "rocketmq-3")),
                new Row("start to first acknowledgement, s", "idle", "start_s"),
                new Row("idle: resident memory, MiB", "idle", "rss_mib"),
                new Row("idle: threads", "idle", "threads"),
                new Row("after the loads: anonymous memory, MiB", "loaded", "anon_mib"));
    }

    private void others() {
        table(
                "QoS 1",
                compared(of("TernMQ", "ternmq"), of("Mosquitto", "mosquitto")),
                new Row("1,000 devices: server CPU, µs/message", "devices", "server_cpu_us_per_msg"),
                new Row("one publisher, 200 in flight: messages/s", "publisher", "msg_s"));
        table(
                "16 handlers that return at once",
                compared(of("fair group", "fair"), of("plain group", "plain")),
                new Row("messages/s", "handled", "msg_s"));
        table(
                "load",
                List.of(of("PostgreSQL", "postgresql"), of("MariaDB", "mariadb")),
                new Row("512 sends in flight: messages/s", "async", "handled_msg_s"),
                new Row("64 synchronous senders: messages/s", "waiting", "handled_msg_s"),
                new Row("1,000 messages/s: median to delivery, ms", "steady", "median_ms"),
                new Row("… p99, ms", "steady", "p99_ms"));
        table(
                "PostgreSQL, 512 sends in flight",
                compared(inPostgreSql("keyed jobs", "keyed"), inPostgreSql("delayed sends", "delayed")),
                new Row("sends/s", "", "sent_msg_s"));
        table(
                "embedded",
                compared(of("TernMQ", "embedded"), of("plain file writes", "file")),
                new Row("one thread, without fsync: sends/s", "async", "msg_s"),
                new Row("eight threads that share fsyncs: sends/s", "sync", "msg_s"),
                new Row("opening the queue, ms", "open", "open_ms"));
    }

    private List<Column> besidePeer(String title, String peer) {
        List<Column> columns = new ArrayList<>(compared(of("TernMQ", "ternmq-1"), of(title, peer + "-1")));
        columns.addAll(compared(of("TernMQ × 3", "ternmq-3"), of(title + " × 3", peer + "-3")));
        return columns;
    }

    private static List<Column> compared(Column ours, Column... peers) {
        List<Column> columns = new ArrayList<>(List.of(ours));
        for (Column peer : peers) {
            columns.addAll(List.of(peer, ratio(ours, peer)));
        }
        return columns;
    }

    private static Column ratio(Column ours, Column theirs) {
        return new Column("ratio", row -> ours.value.applyAsDouble(row) / theirs.value.applyAsDouble(row), true);
    }

    private Column inPostgreSql(String title, String load) {
        return new Column(title, row -> results.median(load, "postgresql", row.key), false);
    }

    private Column of(String title, String subject) {
        return new Column(title, row -> row.factor * summarize(row, subject), false);
    }

    /** A median of bytes would hide the checkpoints and merges that fall into only some rounds. */
    private double summarize(Row row, String subject) {
        return row.key.endsWith("_bytes")
                ? results.values(row.workload, subject, row.key).average().orElse(Double.NaN)
                : results.median(row.workload, subject, row.key);
    }

    private void table(String heading, List<Column> columns, Row... rows) {
        lines.add(line(heading, columns.stream().map(Column::title).toList()));
        lines.add("|---|" + "---:|".repeat(columns.size()));
        for (Row row : rows) {
            lines.add(line(
                    row.label, columns.stream().map(column -> column.cell(row)).toList()));
        }
        lines.add("");
    }

    static String line(String label, List<String> cells) {
        return cells.stream().collect(Collectors.joining(" | ", "| " + label + " | ", " |"));
    }

    /** Rounds to three significant digits, which is more than a run repeats. */
    static String number(double value) {
        if (!Double.isFinite(value)) {
            return "-";
        }
        BigDecimal rounded = BigDecimal.valueOf(value).round(THREE_DIGITS).stripTrailingZeros();
        return String.format(Locale.ROOT, "%,." + Math.max(0, rounded.scale()) + "f", rounded);
    }

    static String ratio(double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, "%.2f ×", value) : "-";
    }
}
