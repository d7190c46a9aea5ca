package io.ternmq.bench.compare;

import io.ternmq.bench.matrix.MatrixTable;
import io.ternmq.bench.matrix.Row;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Measures every feature through every interface. It starts the servers, and a new client process for each column.
 * Takes {@code --tern DIR --kafka DIR --rocketmq DIR --work DIR} and the options in {@code bench/README.md}.
 */
public final class MatrixBench {
    private static final int FAILED = 3;
    private static final List<ColumnPlan> COLUMNS = List.of(
            new ColumnPlan("embedded", 4_000, Servers.NONE, Servers.NONE),
            new ColumnPlan("server", 2_500, Servers.TERNMQ, Servers.NONE),
            new ColumnPlan("spring", 2_500, Servers.TERNMQ, Servers.NONE),
            new ColumnPlan("http", 400, Servers.TERNMQ, Servers.NONE),
            new ColumnPlan("cli", 2_500, Servers.TERNMQ, Servers.NONE),
            new ColumnPlan("cluster", 1_000, Servers.CLUSTER, Servers.NONE),
            new ColumnPlan("postgresql", 500, Servers.NONE, Servers.NONE),
            new ColumnPlan("mysql", 500, Servers.NONE, Servers.NONE),
            new ColumnPlan("mariadb", 500, Servers.NONE, Servers.NONE),
            new ColumnPlan("kafka", 3_000, Servers.WITHOUT_FSYNC, Servers.KAFKA),
            new ColumnPlan("remoting", 400, Servers.WITHOUT_FSYNC, Servers.ROCKETMQ),
            new ColumnPlan("grpc", 100, Servers.WITHOUT_FSYNC, Servers.ROCKETMQ),
            new ColumnPlan("mqtt", 3_000, Servers.WITHOUT_FSYNC, Servers.MOSQUITTO));

    private enum Servers {
        KAFKA("Kafka"),
        ROCKETMQ("RocketMQ"),
        MOSQUITTO("Mosquitto"),
        WITHOUT_FSYNC("TernMQ"),
        TERNMQ("TernMQ"),
        CLUSTER("TernMQ"),
        NONE("");

        private final String product;

        Servers(String product) {
            this.product = product;
        }
    }

    /** @param size about how many plain messages the small round has */
    private record ColumnPlan(String name, int size, Servers ours, Servers peer) {}

    private final PrintStream out;
    private final Path work;
    private final Path tern;
    private final Path kafka;
    private final Path rocketMq;
    private final List<String> rows;
    private final List<ColumnPlan> columns;
    private final int seed;
    private final int scalePercent;
    private final Map<String, String> environment;
    private final List<String> clientOptions = new ArrayList<>(List.of("-Xms512m", "-Xmx512m"));
    private final Map<String, List<JsonLine>> ofPeers = new HashMap<>();
    private final MatrixTable table = new MatrixTable();

    public MatrixBench(Options options, PrintStream out) {
        this.out = out;
        work = options.directory("work");
        tern = options.directory("tern");
        kafka = options.directory("kafka");
        rocketMq = options.directory("rocketmq");
        rows = options.someOf("rows", String.join(",", Row.labels()), Row.labels());
        List<String> names = COLUMNS.stream().map(ColumnPlan::name).toList();
        List<String> chosen = options.someOf("columns", String.join(",", names).replace(",mysql", ""), names);
        columns =
                COLUMNS.stream().filter(column -> chosen.contains(column.name)).toList();
        seed = options.count("seed", 1);
        scalePercent = options.positiveCount("scale", 100);
        String javaOptions = options.text("java-opts", "");
        environment = javaOptions.isEmpty() ? Map.of() : Map.of("TERN_JAVA_OPTS", javaOptions);
        clientOptions.addAll(javaOptions.isEmpty() ? List.of() : List.of(javaOptions.split(" ", -1)));
        options.rejectUnknown();
    }

    /** Returns 0, or 3 if a cell failed. */
    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        long startMs = System.currentTimeMillis();
        out.println("Seed " + seed + ", scale " + scalePercent + " %, " + tern);
        for (Servers servers : Servers.values()) {
            List<ColumnPlan> served = columns.stream()
                    .filter(column -> column.ours == servers || (column.peer == servers && servers != Servers.NONE))
                    .toList();
            if (!served.isEmpty()) {
                measure(servers, served);
                out.println("[" + (System.currentTimeMillis() - startMs) / 1_000 + " s] " + servers.product + "\n");
            }
        }
        table.summary().forEach(out::println);
        return table.hasFailures() ? FAILED : 0;
    }

    private void measure(Servers servers, List<ColumnPlan> served) throws IOException, InterruptedException {
        Server server = start(servers);
        for (ColumnPlan column : served) {
            List<JsonLine> results = load(column, column.ours != servers, server);
            if (column.ours == servers) {
                List<JsonLine> ofPeer = ofPeers.getOrDefault(column.name, List.of());
                table.add(column.name, results, column.peer.product, ofPeer).forEach(out::println);
            } else {
                ofPeers.put(column.name, results);
            }
        }
        if (server != null && !environment.isEmpty()) {
            server.close(); // a profiler writes its file at the end
        }
        Children.end();
        Directories.recreate(work.resolve(servers == Servers.ROCKETMQ ? "rocketmq-store" : "kafka-data"));
    }

    private @Nullable Server start(Servers servers) throws IOException, InterruptedException {
        String[] backups = {"backup.destination=" + Directories.recreate(work.resolve("backups-data")), "backup.rate=0"
        };
        return switch (servers) {
            case KAFKA -> new Kafka(kafka, work).start(Flush.ASYNC);
            case ROCKETMQ -> new RocketMq(rocketMq, work, true).start(Flush.ASYNC);
            case MOSQUITTO -> new Mosquitto("mosquitto", work).start();
            case WITHOUT_FSYNC, TERNMQ -> {
                Flush flush = servers == Servers.TERNMQ ? Flush.SYNC : Flush.ASYNC;
                var single = new TernMq(tern, work, environment);
                ServerProcesses server =
                        single.start(Directories.recreate(single.dataDirectory()), flush, List.of(backups));
                server.awaitOutput("ternmq", " is ready");
                yield server;
            }
            case CLUSTER -> new TernMqCluster(tern, work, 1, environment).start(backups);
            case NONE -> null;
        };
    }

    private List<JsonLine> load(ColumnPlan column, boolean isPeer, @Nullable Server server)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("--column", column.name, "--rows", String.join(",", rows)));
        arguments.addAll(List.of("--size", Long.toString(Math.max(1, (long) column.size * scalePercent / 100))));
        arguments.addAll(List.of("--seed", Integer.toString(seed), "--peer", Boolean.toString(isPeer)));
        arguments.addAll(List.of("--tern", tern.toString()));
        arguments.addAll(List.of(
                "--work", Directories.recreate(work.resolve("matrix-data")).toString()));
        arguments.addAll(
                server == null
                        ? List.of()
                        : List.of("--pids", server.processes().commaSeparated()));
        Path libraries = tern.resolve("lib");
        Tool tool = new Tool(work).preferring(libraries, "ternmq-");
        if (column.peer != Servers.ROCKETMQ) {
            tool = tool.with(libraries, "netty-");
        }
        List<JsonLine> results = new ArrayList<>();
        try (Tool.Running client = tool.start("matrix-load", arguments, clientOptions)) {
            client.forEachResult(results::add);
        } catch (IOException failure) {
            results.add(new JsonLine().put("row", "any").put("failure", failure.toString()));
        }
        return results;
    }
}
