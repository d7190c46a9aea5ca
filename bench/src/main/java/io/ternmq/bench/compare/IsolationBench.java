package io.ternmq.bench.compare;

import io.ternmq.bench.isolation.KafkaCapacity;
import io.ternmq.bench.isolation.PacedKafkaClient;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.PacedClient;
import io.ternmq.bench.measure.PacedRun;
import io.ternmq.bench.mqtt.PacedDevices;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures how much state of Kafka's clients fits into a heap of 256 MB, and what paced traffic costs, beside Kafka
 * and Mosquitto. Takes {@code --tern DIR --kafka DIR --work DIR} and the options in
 * {@code bench/README.md}.
 */
public final class IsolationBench {
    private static final List<String> PARTS = List.of("producers", "offsets", "devices", "records");
    private static final List<String> SERVERS = List.of("ternmq", "kafka", "mosquitto");
    private static final String HEAP = "256m";
    private static final String KAFKA_ADDRESS = "127.0.0.1:" + Ports.KAFKA;
    private static final String KAFKA_FSYNC = "no";
    private static final long WARM_UP_WITHOUT_JIT_MS = 3_000;

    /** By default, the buffer of Kafka's cleaner would take half of this heap, and a pause would fence its broker. */
    private static final List<String> KAFKA_SETTINGS = List.of(
            "log.cleaner.dedupe.buffer.size=8388608",
            "log.index.size.max.bytes=65536",
            "broker.session.timeout.ms=600000");

    private final PrintStream out;
    private final Path work;
    private final TernMq tern;
    private final Kafka kafka;
    private final Mosquitto mosquitto;
    private final List<String> parts;
    private final List<String> servers;
    private final List<Flush> flushes;
    private final int pairsMax;
    private final int batchCount;
    private final int offsetsMax;
    private final int timeoutMs;
    private final PacedRun paced;
    private final List<Row> rows = new ArrayList<>();

    /** @param fsync when the server fsyncs what it acknowledges */
    private record Row(String metric, String server, String fsync, double value) {}

    private interface Count {
        JsonLine of(KafkaCapacity capacity) throws IOException, InterruptedException;
    }

    private interface Connector {
        PacedClient connect() throws IOException, InterruptedException;
    }

    public IsolationBench(Options options, PrintStream out) {
        this.out = out;
        work = options.directory("work");
        tern = new TernMq(
                options.directory("tern"),
                work,
                Map.of("TERN_HEAP", HEAP, "TERN_JAVA_OPTS", options.text("java-opts", "")));
        kafka = new Kafka(options.directory("kafka"), work, HEAP);
        mosquitto = new Mosquitto(options.text("mosquitto", "mosquitto"), work);
        parts = options.someOf("parts", String.join(",", PARTS), PARTS);
        servers = options.someOf("servers", String.join(",", SERVERS), SERVERS);
        flushes = options.someOf("flush", "sync,async", List.of("sync", "async")).stream()
                .map(mode -> Flush.valueOf(mode.toUpperCase(Locale.ROOT)))
                .toList();
        pairsMax = options.positiveCount("pairs-max", 1_500_000);
        batchCount = options.positiveCount("batches", 1);
        offsetsMax = options.positiveCount("offsets-max", 2_000_000);
        timeoutMs = Math.toIntExact(options.secondsAsMs("timeout", 10));
        paced = new PacedRun(
                options.positiveCount("rate", 1_000),
                options.secondsAsMs("warmup", 24),
                options.secondsAsMs("seconds", 12));
        options.rejectUnknown();
    }

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        for (String part : parts) {
            switch (part) {
                case "producers" ->
                    count(
                            "pairs of a producer and a partition",
                            capacity -> capacity.producerPairs(pairsMax, batchCount));
                case "offsets" -> count("committed offsets", capacity -> capacity.committedOffsets(offsetsMax));
                case "devices" -> devices();
                case "records" -> records();
                default -> throw new AssertionError(part);
            }
        }
        printTable();
        return 0;
    }

    private void count(String metric, Count count) throws IOException, InterruptedException {
        if (servers.contains("ternmq")) {
            Flush flush = flushes.get(0);
            count(metric, tern.name(), fsync(flush), startTern(flush, Ports.KAFKA), count);
        }
        if (servers.contains("kafka")) {
            count(metric, kafka.name(), KAFKA_FSYNC, kafka.start(1, KAFKA_SETTINGS), count);
        }
    }

    private void count(String metric, String name, String fsync, Server server, Count count)
            throws IOException, InterruptedException {
        try (server;
                var capacity = new KafkaCapacity(Ports.KAFKA, timeoutMs)) {
            add(metric, name, fsync, count.of(capacity), "count");
            server.kill(); // a server whose heap is full takes long to stop
        }
    }

    private void devices() throws IOException, InterruptedException {
        String metric = "CPU µs for a device's message";
        Connector devices = () -> new PacedDevices(Ports.MQTT, paced.rate());
        paceTern(metric, Ports.MQTT, devices);
        if (servers.contains("mosquitto")) {
            pace(metric, "Mosquitto", "no, stores nothing", mosquitto.start(), devices, withoutJit());
        }
    }

    private void records() throws IOException, InterruptedException {
        String metric = "CPU µs for a paced record";
        Connector client = () -> new PacedKafkaClient(KAFKA_ADDRESS);
        paceTern(metric, Ports.KAFKA, client);
        if (servers.contains("kafka")) {
            pace(metric, kafka.name(), KAFKA_FSYNC, kafka.start(1, KAFKA_SETTINGS), client, paced);
        }
    }

    private PacedRun withoutJit() {
        return paced.withWarmUpMs(Math.min(paced.warmUpMs(), WARM_UP_WITHOUT_JIT_MS));
    }

    private void paceTern(String metric, int port, Connector connector) throws IOException, InterruptedException {
        for (Flush flush : servers.contains("ternmq") ? flushes : List.<Flush>of()) {
            pace(metric, tern.name(), fsync(flush), startTern(flush, port), connector, paced);
        }
    }

    private void pace(String metric, String name, String fsync, Server server, Connector connector, PacedRun run)
            throws IOException, InterruptedException {
        try (server;
                PacedClient client = connector.connect()) {
            add(metric, name, fsync, run.measure(client, server.processes()), "server_cpu_us_per_msg");
        }
    }

    private static String fsync(Flush flush) {
        return flush == Flush.SYNC ? "before each acknowledgement" : "in the background";
    }

    private Server startTern(Flush flush, int port) throws IOException, InterruptedException {
        Server server = tern.start(flush);
        Ports.awaitListening(port);
        return server;
    }

    private void add(String metric, String server, String fsync, JsonLine result, String key) {
        rows.add(new Row(metric, server, fsync, result.number(key).orElseThrow()));
        out.println(new JsonLine()
                .put("tool", "isolation")
                .put("metric", metric)
                .put("server", server)
                .put("fsync", fsync)
                .putAll(result));
        out.flush();
    }

    /** A peer's row has a ratio for each of TernMQ's rows above it. */
    private void printTable() {
        out.printf("%n| metric | server | fsync | result | TernMQ against it |%n|---|---|---|---:|---:|%n");
        for (Row row : rows) {
            List<String> ratios = rows.stream()
                    .filter(ours -> ours.metric.equals(row.metric) && ours.server.equals(tern.name()))
                    .filter(ours -> !ours.server.equals(row.server))
                    .map(ours -> String.format(Locale.ROOT, "%.2f ×", ours.value / row.value))
                    .toList();
            out.printf(
                    Locale.ROOT,
                    "| %s | %s | %s | %,.0f | %s |%n",
                    row.metric,
                    row.server,
                    row.fsync,
                    row.value,
                    String.join(", ", ratios));
        }
        out.flush();
    }
}
