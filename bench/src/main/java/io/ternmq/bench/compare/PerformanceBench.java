package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.MachineDisks;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.PacedRun;
import io.ternmq.bench.measure.ProcessGroup;
import io.ternmq.bench.mqtt.MqttLoad;
import io.ternmq.bench.mqtt.PacedDevices;
import io.ternmq.bench.throughput.LatencyClient;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Measures everything in {@code docs/reference/PERFORMANCE.md}, and prints its tables. Takes {@code --tern DIR --kafka
 * DIR --rocketmq DIR --work DIR --results DIR} and the options in {@code bench/README.md}.
 */
public final class PerformanceBench {
    private static final List<String> PARTS =
            List.of("latency", "events", "rocketmq-client", "work-queue", "mqtt", "fair", "database", "embedded");
    private static final String KAFKA_WITH_FSYNC = "kafka-fsync";
    private static final List<String> SERVERS = List.of(
            "ternmq",
            "kafka",
            KAFKA_WITH_FSYNC,
            "rocketmq",
            "mosquitto",
            "rabbitmq",
            "nats",
            "nats-fsync",
            "db-scheduler",
            "jobrunr");
    private static final int QUICK_DIVISOR = 25;
    private static final int DEVICES = 1_000;
    /** In a shorter measurement, a single stall would decide the p99. */
    private static final int P99_SECONDS = 60;

    private final PrintStream out;
    private final Path work;
    private final Path tern;
    private final Path rocketMq;
    private final Kafka kafka;
    private final List<String> parts;
    private final List<String> servers;
    private final List<String> nodeCounts;
    private final boolean isQuick;
    private final Steps steps;
    private final Results results;

    /**
     * Servers that run together.
     *
     * @param product as in {@code --servers}
     * @param kafkaAddress for Kafka's client, or empty if the product does not serve it
     * @param rocketMqAddress the same for RocketMQ's client
     */
    private record ServerSet(
            String product, int nodes, String kafkaAddress, String rocketMqAddress, Path data, Callable<Server> start) {
        String name() {
            return product + "-" + nodes;
        }
    }

    private interface Use {
        void of(Server server) throws InterruptedException;
    }

    public PerformanceBench(Options options, PrintStream out) throws IOException {
        this.out = out;
        work = options.directory("work");
        tern = options.directory("tern");
        rocketMq = options.directory("rocketmq");
        kafka = new Kafka(options.directory("kafka"), work);
        parts = options.someOf("parts", String.join(",", PARTS), PARTS);
        servers = options.someOf("servers", String.join(",", SERVERS), SERVERS);
        nodeCounts = options.someOf("nodes", "1,3", List.of("1", "3"));
        isQuick = options.flag("quick");
        steps = new Steps(out, options.secondsAsMs("timeout", 180));
        Path resultsDirectory = options.directory("results");
        options.rejectUnknown();
        results = new Results(resultsDirectory);
    }

    /** Returns 0, or 3 if a step failed. */
    public int run() throws InterruptedException {
        Children.endWithThisProcess();
        if (parts.contains("latency")) {
            for (ServerSet set : sets(1)) {
                warmUpClient(set);
            }
        }
        if (nodeCounts.contains("1")) {
            measure(sets(1));
        }
        for (WorkQueue queue : WorkQueue.values()) {
            if (parts.contains("work-queue") && servers.contains(queue.product)) {
                with(queue.label() + " as a work queue", () -> queue.start(tern, work), server -> work(queue, server));
            }
        }
        if (parts.contains("mqtt")) {
            mqtt("ternmq", this::startWithoutFsync, 24);
            mqtt("mosquitto", () -> new Mosquitto("mosquitto", work).start(), 3);
        }
        if (servers.contains("ternmq")) {
            measureWithoutPeer();
        }
        if (nodeCounts.contains("3")) {
            measure(sets(3));
        }
        out.println();
        PerformanceTables.lines(results).forEach(out::println);
        out.println("All results: " + results.file() + ", and tables.md beside it");
        return steps.finish();
    }

    private List<ServerSet> sets(int nodes) {
        var single = new TernMq(tern, work);
        var cluster = new TernMqCluster(tern, work, 1);
        String kafkaAddress = "127.0.0.1:" + Ports.KAFKA;
        String nameServer = "127.0.0.1:" + Ports.NAME_SERVER;
        Contender peer = nodes == 1 ? new RocketMq(rocketMq, work, false) : new RocketMqCluster(rocketMq, work);
        ServerSet ours = nodes == 1
                ? new ServerSet("ternmq", 1, kafkaAddress, nameServer, single.dataDirectory(), () -> {
                    Server server = single.start(Flush.SYNC);
                    Ports.awaitListening(Ports.KAFKA);
                    return server;
                })
                : new ServerSet(
                        "ternmq",
                        nodes,
                        cluster.kafkaAddress(),
                        cluster.address(),
                        cluster.dataDirectory(),
                        () -> cluster.start(Flush.SYNC));
        return List.of(
                        ours,
                        new ServerSet(
                                "kafka",
                                nodes,
                                kafkaAddress,
                                "",
                                kafka.dataDirectory(),
                                () -> kafka.start(nodes, List.of())),
                        new ServerSet(
                                KAFKA_WITH_FSYNC,
                                nodes,
                                kafkaAddress,
                                "",
                                kafka.dataDirectory(),
                                () -> kafka.start(nodes, List.of("log.flush.interval.messages=1"))),
                        new ServerSet("rocketmq", nodes, "", nameServer, work, () -> peer.start(Flush.SYNC)))
                .stream()
                .filter(set -> servers.contains(set.product))
                .toList();
    }

    private Server startWithoutFsync() throws IOException, InterruptedException {
        Server server = new TernMq(tern, work).start(Flush.ASYNC);
        Ports.awaitListening(Ports.MQTT);
        return server;
    }

    /** Compiles this JVM's client against a server that is then discarded, so that a cold window shows the server. */
    private void warmUpClient(ServerSet set) throws InterruptedException {
        if (set.kafkaAddress.isEmpty() || set.product.equals(KAFKA_WITH_FSYNC) || isQuick) {
            return;
        }
        with(
                set.name() + " for the client's warm-up",
                set.start,
                server -> steps.run("warm-up of the client", () -> {
                    for (int i = 0; i < 3; i++) { // the first new connections deoptimize the client's code
                        try (var client = new LatencyClient(set.kafkaAddress)) {
                            var _ = client.measure(LatencyClient.WARM_UP_RATE, ms(3), server.processes());
                        }
                    }
                }));
    }

    private void measure(List<ServerSet> sets) throws InterruptedException {
        for (ServerSet set : sets) {
            boolean hasLatency = parts.contains("latency") && !set.kafkaAddress.isEmpty();
            boolean hasEvents =
                    parts.contains("events") && !set.kafkaAddress.isEmpty() && !set.product.equals(KAFKA_WITH_FSYNC);
            boolean hasSends = parts.contains("rocketmq-client") && !set.rocketMqAddress.isEmpty();
            if (!hasLatency && !hasEvents && !hasSends) {
                continue;
            }
            with(set.name(), set.kafkaAddress.isEmpty() ? () -> startProbed(set) : set.start, server -> {
                if (hasLatency) {
                    steps.run(set.name() + " latency", () -> latency(set, server));
                }
                if (hasEvents) {
                    steps.run(set.name() + " events", () -> events(set, server));
                }
                if (hasSends) {
                    rocketMqClient(set, server);
                }
                steps.run(set.name() + " memory", () -> add(set.name(), "loaded", memory(server)));
            });
        }
    }

    private void with(String name, Callable<Server> start, Use use) throws InterruptedException {
        var started = new AtomicReference<Server>();
        boolean isStarted = steps.run(name + " starts", () -> {
            MachineDisks.sync();
            started.set(start.call());
        });
        Server server = started.get();
        if (isStarted && server != null) {
            use.of(server);
            server.kill(); // a controlled shutdown of the peers takes long
        }
        Children.end();
        steps.run(name + " is deleted", this::deleteData);
    }

    /** Otherwise the kernel would write a peer's unflushed data during the next measurement. */
    private void deleteData() throws IOException {
        try (var directories = Files.newDirectoryStream(Files.createDirectories(work), "*-{data,store}")) {
            for (Path directory : directories) {
                Directories.recreate(directory);
            }
        }
    }

    /** RocketMQ listens long before it accepts a message, so its client already retries while it starts. */
    private Server startProbed(ServerSet set) throws Exception {
        try (Tool.Running probe = new Tool(work).start("first-send", List.of())) {
            probe.nextLine();
            Server server = set.start.call();
            double firstSendMs = probe.results().get(0).number("first_send_ms").orElseThrow();
            idle(set, server, (long) firstSendMs);
            return server;
        }
    }

    private void idle(ServerSet set, Server server, long firstAcknowledgementMs)
            throws IOException, InterruptedException {
        TimeUnit.MILLISECONDS.sleep(ms(2));
        add(set.name(), "idle", memory(server).put("start_s", (firstAcknowledgementMs - server.startMs()) / 1e3));
    }

    private static JsonLine memory(Server server) {
        ProcessGroup processes = server.processes();
        return new JsonLine()
                .put("rss_mib", processes.residentMib())
                .put("anon_mib", processes.anonymousMib())
                .put("threads", processes.threadCount());
    }

    private void latency(ServerSet set, Server server) throws IOException, InterruptedException, ExecutionException {
        ProcessGroup processes = server.processes();
        try (var client = new LatencyClient(set.kafkaAddress)) {
            idle(set, server, client.firstAcknowledgementMs());
            add(set.name(), "cold", client.measure(LatencyClient.RATE, ms(10), processes));
            add(set.name(), "burst", client.measure(LatencyClient.WARM_UP_RATE, ms(20), processes));
            MachineDisks.sync();
            add(set.name(), "settling", client.measure(LatencyClient.RATE, ms(5), processes));
            add(set.name(), "warm", client.measure(LatencyClient.RATE, ms(P99_SECONDS), processes));
        }
    }

    private void events(ServerSet set, Server server) throws IOException, InterruptedException {
        List<String> arguments = set.nodes == 1
                ? words("--cases none,zstd,groups --messages %d --warmup %d", count(600_000), count(1_200_000))
                : words("--cases zstd --messages %d --warmup %d", count(300_000), count(900_000));
        arguments.addAll(words("--runs %d --warmup-reads %d", isQuick ? 1 : 3, isQuick ? 0 : 2));
        arguments.addAll(List.of("--address", set.kafkaAddress, "--data", set.data.toString()));
        arguments.addAll(List.of("--pids", server.processes().commaSeparated()));
        try (Tool.Running client = new Tool(work).start("events-load", arguments)) {
            client.forEachResult(line -> add(set.name(), line.text("case"), line));
        }
    }

    private void rocketMqClient(ServerSet set, Server server) throws InterruptedException {
        load(set, server, Workload.SYNC_64_FORCED, timed(set.nodes == 1 ? 20 : 30, P99_SECONDS));
        load(set, server, Workload.END_TO_END_FORCED, timed(8, P99_SECONDS));
        if (set.nodes == 1) {
            load(set, server, Workload.BATCH_32_FORCED, timed(5, 4));
            load(set, server, Workload.BACKLOG, words("--backlog %d", count(150_000)));
        }
    }

    private List<String> timed(int warmUpSeconds, int seconds) {
        return words("--warmup %.3f --seconds %.3f", ms(warmUpSeconds) / 1e3, ms(seconds) / 1e3);
    }

    private void load(ServerSet set, Server server, Workload workload, List<String> arguments)
            throws InterruptedException {
        arguments.addAll(0, workload.arguments());
        steps.run(set.name() + " " + workload.label(), () -> {
            JsonLine line = runLoad(new Tool(work), set.rocketMqAddress, server, arguments);
            add(set.name(), workload.label(), line);
            // RocketMQ rejects sends by design while it is busy, and the rates leave those out.
            requireComplete(line, set.product.equals("rocketmq"));
        });
    }

    private void work(WorkQueue queue, Server server) throws InterruptedException {
        boolean isInDatabase = queue.isInDatabase();
        work(queue, server, isInDatabase ? Workload.JOBS : Workload.WORK, timed(10, 10));
        work(queue, server, isInDatabase ? Workload.PACED_JOBS : Workload.PACED_WORK, timed(5, P99_SECONDS));
    }

    private void work(WorkQueue queue, Server server, Workload workload, List<String> arguments)
            throws InterruptedException {
        arguments.addAll(words("--client %s", queue.client));
        arguments.addAll(workload.arguments());
        steps.run(queue.label() + " " + workload.label(), () -> {
            JsonLine line = runLoad(ownTool(), queue.address(server), server, arguments);
            add(queue.label(), workload.label(), line);
            requireComplete(line, false);
        });
    }

    private static JsonLine runLoad(Tool tool, String address, Server server, List<String> arguments)
            throws IOException {
        arguments.addAll(
                List.of("--connect", address, "--pids", server.processes().commaSeparated()));
        return tool.run("load", arguments);
    }

    private static void requireComplete(JsonLine line, boolean mayReject) throws IOException {
        if ((!mayReject && line.number("errors").orElse(0) > 0)
                || line.number("losses").orElse(0) > 0) {
            throw new IOException("messages were rejected or lost: " + line);
        }
    }

    private void mqtt(String product, Callable<Server> start, int warmUpSeconds) throws InterruptedException {
        if (!servers.contains(product)) {
            return;
        }
        with(
                product + " for MQTT",
                start,
                server -> steps.run(product + " mqtt", () -> {
                    try (var devices = new PacedDevices(Ports.MQTT, DEVICES)) {
                        var run = new PacedRun(DEVICES, ms(warmUpSeconds), ms(8));
                        add(product, "devices", run.measure(devices, server.processes()));
                    }
                    var publisher = new MqttLoad(Ports.MQTT, server.processes());
                    add(product, "publisher", publisher.throughput(1, 1, ms(warmUpSeconds) / 6, ms(2)));
                }));
    }

    private void measureWithoutPeer() throws InterruptedException {
        if (parts.contains("fair")) {
            with("ternmq for fair groups", this::startWithoutFsync, server -> steps.run("fair", this::fair));
        }
        if (parts.contains("database")) {
            steps.run("postgresql", () -> database("postgresql", "async,waiting,delayed,keyed", 3));
            steps.run("postgresql paced", () -> database("postgresql", "steady", P99_SECONDS));
            steps.run("mariadb", () -> database("mariadb", "async,waiting", 3));
            steps.run("mariadb paced", () -> database("mariadb", "steady", P99_SECONDS));
        }
        if (parts.contains("embedded")) {
            steps.run("embedded", this::embedded);
        }
    }

    private void fair() throws IOException, InterruptedException {
        JsonLine line = runOwn("keys-load", words("--parts rate --count %d", count(1_000_000)));
        add("fair", "handled", rate(line, "fair_msg_s"));
        add("plain", "handled", rate(line, "plain_msg_s"));
    }

    private void database(String database, String loads, int seconds) throws IOException, InterruptedException {
        List<String> arguments =
                words("--queues ternmq --databases %s --loads %s --seconds %d", database, loads, isQuick ? 1 : seconds);
        arguments.addAll(words("--warmup %d", isQuick ? 0 : 3));
        try (Tool.Running client = ownTool().start("jdbc", arguments)) {
            client.forEachResult(line -> add(database, line.text("load"), line));
        }
    }

    private void embedded() throws IOException, InterruptedException {
        JsonLine line = runOwn("embedded", words("--count %d --forces %d", count(300_000), count(1_500)));
        add("embedded", "async", rate(line, "async_msg_s"));
        add("file", "async", rate(line, "plain_msg_s"));
        add("embedded", "sync", rate(line, "sync_msg_s"));
        add("file", "sync", rate(line, "force_a_batch_allows_msg_s"));
        add("embedded", "open", line);
    }

    private static JsonLine rate(JsonLine line, String key) {
        return new JsonLine().put("msg_s", line.number(key).orElseThrow());
    }

    private JsonLine runOwn(String tool, List<String> arguments) throws IOException, InterruptedException {
        arguments.addAll(List.of("--work", work.toString()));
        try (Tool.Running client = ownTool().start(tool, arguments)) {
            return client.results().get(0);
        }
    }

    /** Runs the client and the engines of the distribution, which need not be this checkout's. */
    private Tool ownTool() throws IOException {
        Path libraries = tern.resolve("lib");
        return new Tool(work).with(libraries, "netty-").preferring(libraries, "ternmq-");
    }

    private void add(String subject, String workload, JsonLine line) throws IOException {
        results.add(workload, subject, line);
        out.println("  " + subject + " " + workload + " " + line);
        Files.write(results.file().resolveSibling("tables.md"), PerformanceTables.lines(results));
    }

    private long ms(int seconds) {
        return count(seconds * 1_000);
    }

    private int count(int full) {
        return isQuick ? full / QUICK_DIVISOR : full;
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is no dependency
    private static List<String> words(String format, Object... values) {
        return new ArrayList<>(
                List.of(String.format(Locale.ROOT, format, values).split(" ", -1)));
    }
}
