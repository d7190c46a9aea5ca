package io.ternmq.bench.compare;

import io.ternmq.bench.measure.AllocatedBytes;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.ProcessGroup;
import io.ternmq.bench.mqtt.MqttLoad;
import io.ternmq.bench.throughput.LatencyClient;
import io.ternmq.bench.throughput.MainPaths;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Compares this build with a release by the servers' CPU time and allocation for a message. Both run at once and take
 * turns, so that a change of the machine's speed affects them alike. Takes {@code --tern DIR --release DIR --work DIR
 * --results DIR} and the options in {@code bench/README.md}.
 */
public final class RegressionBench {
    private static final String RELEASE = "release";
    private static final String TODAY = "today";
    private static final String CPU = "cpu_us";
    private static final String ALLOCATED = "allocated_bytes";
    private static final double CPU_RATIO_MAX = 1.2;
    private static final double ALLOCATED_RATIO_MAX = 1.1;
    private static final int PORTS_APART = 100;
    private static final int KAFKA_PORT_OFFSET = -5;
    private static final int MQTT_PORT_OFFSET = -4;
    private static final int HTTP_PORT_OFFSET = -3;
    private static final long STEP_MS_MAX = 120_000;

    private final PrintStream out;
    private final Path work;
    private final Path tern;
    private final Path release;
    private final List<String> loads;
    private final List<String> nodeCounts;
    private final int warmUpRounds;
    private final int rounds;
    private final long roundMs;
    private final Steps steps;
    private final Results results;
    private final List<String> workloads = new ArrayList<>();

    private enum Load {
        KAFKA_PACED,
        KAFKA_BATCHED,
        KAFKA_READ,
        SYNC_1,
        SYNC_64,
        ASYNC,
        LEASE,
        READ,
        DELAYED,
        MQTT,
        HTTP;

        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** The others cost a cluster what they cost one server, plus the replication that these show. */
        boolean runsOnCluster() {
            return this == KAFKA_PACED || this == KAFKA_BATCHED || this == SYNC_64;
        }
    }

    private record Build(String name, int port, ProcessGroup processes, AllocatedBytes allocated, MainPaths clients) {}

    public RegressionBench(Options options, PrintStream out) throws IOException {
        this.out = out;
        work = options.directory("work");
        tern = options.directory("tern");
        release = options.directory("release");
        List<String> labels = Arrays.stream(Load.values()).map(Load::label).toList();
        loads = options.someOf("loads", String.join(",", labels), labels);
        nodeCounts = options.someOf("nodes", "1,3", List.of("1", "3"));
        warmUpRounds = options.count("warmup", 2);
        rounds = options.positiveCount("runs", 3);
        roundMs = options.secondsAsMs("seconds", 1);
        Path resultsDirectory = options.directory("results");
        options.rejectUnknown();
        results = new Results(resultsDirectory);
        steps = new Steps(out, STEP_MS_MAX + 8 * roundMs * (warmUpRounds + rounds));
    }

    /** Returns 0, or 3 if a step failed. */
    public int run() throws InterruptedException {
        Children.endWithThisProcess();
        for (String nodes : nodeCounts) {
            compare(Integer.parseInt(nodes));
        }
        out.println();
        table(results, workloads).forEach(out::println);
        out.println();
        return steps.finish();
    }

    private void compare(int nodes) throws InterruptedException {
        List<Build> builds = new CopyOnWriteArrayList<>();
        boolean isStarted = steps.run("start of both builds, nodes: " + nodes, () -> {
            builds.add(start(RELEASE, release, Ports.BROKER, nodes));
            builds.add(start(TODAY, tern, Ports.BROKER + 1_000, nodes));
        });
        for (Load load : Load.values()) {
            if (isStarted && loads.contains(load.label()) && (nodes == 1 || load.runsOnCluster())) {
                String workload = load.label() + (nodes == 1 ? "" : ", three nodes");
                workloads.add(workload);
                steps.run(workload, () -> takeTurns(builds, load, workload, nodes == 1 ? roundMs : 2 * roundMs));
            }
        }
        steps.run("stop", () -> builds.forEach(build -> build.clients.close()));
        Children.end();
    }

    private Build start(String name, Path distribution, int port, int nodes) throws Exception {
        Path data = Directories.recreate(work.resolve(name + "-data"));
        List<Integer> ports =
                IntStream.range(0, nodes).mapToObj(i -> port + i * PORTS_APART).toList();
        var servers = new ServerProcesses(work.resolve("logs"));
        for (int node : ports) {
            List<String> command =
                    new ArrayList<>(List.of(distribution.resolve("bin/tern").toString(), "server"));
            command.addAll(List.of("--data", data.resolve("n" + node).toString(), "--port", Integer.toString(node)));
            if (nodes > 1) {
                command.addAll(List.of("--cluster", addresses(ports, 0)));
            }
            servers.start(name + "-" + node, command, Map.of("TERN_JAVA_OPTS", AllocatedBytes.JAVA_OPTION), node);
        }
        for (int node : ports) {
            servers.awaitOutput(name + "-" + node, " is ready");
        }
        var clients = new MainPaths(
                "tern://" + addresses(ports, 0),
                addresses(ports, KAFKA_PORT_OFFSET),
                addresses(List.of(port), HTTP_PORT_OFFSET));
        return new Build(name, port, servers.processes(), new AllocatedBytes(servers.processes()), clients);
    }

    private static String addresses(List<Integer> ports, int offset) {
        return ports.stream().map(port -> "127.0.0.1:" + (port + offset)).collect(Collectors.joining(","));
    }

    private void takeTurns(List<Build> builds, Load load, String workload, long durationMs) throws Exception {
        List<Build> order = new ArrayList<>(builds);
        for (int round = -warmUpRounds; round < rounds; round++) {
            for (Build build : order) {
                JsonLine line = measure(build, load, durationMs, round < 0);
                if (round >= 0) {
                    results.add(workload, build.name, line);
                    out.println("  " + build.name + " " + line);
                }
            }
            Collections.reverse(order);
        }
    }

    private static JsonLine measure(Build build, Load load, long durationMs, boolean isWarmUp) throws Exception {
        MainPaths clients = build.clients;
        long bytes = -build.allocated.total();
        double compilerSeconds = -build.processes.compilerCpuSeconds();
        double cpuSeconds = -build.processes.cpuSeconds();
        long count = switch (load) {
            case KAFKA_PACED ->
                clients.kafkaPaced(isWarmUp ? LatencyClient.WARM_UP_RATE : LatencyClient.RATE, 2 * durationMs);
            case KAFKA_BATCHED -> clients.kafkaSend(durationMs);
            case KAFKA_READ -> clients.kafkaRead(durationMs);
            case SYNC_1 -> clients.send(1, durationMs);
            case SYNC_64 -> clients.send(64, durationMs);
            case ASYNC -> clients.sendAsync(durationMs);
            case LEASE -> clients.lease(durationMs);
            case READ -> clients.read(durationMs);
            case DELAYED -> clients.sendDelayed(durationMs);
            case MQTT ->
                (long) new MqttLoad(build.port + MQTT_PORT_OFFSET, build.processes)
                        .throughput(1, 10, 0, durationMs)
                        .number("messages")
                        .orElseThrow();
            case HTTP -> clients.post(durationMs);
        };
        cpuSeconds += build.processes.cpuSeconds();
        compilerSeconds += build.processes.compilerCpuSeconds();
        bytes += build.allocated.total();
        return new JsonLine()
                .put("messages", count)
                .put(CPU, 1e6 * (cpuSeconds - Math.max(0, compilerSeconds)) / count)
                .put("jit_us", 1e6 * Math.max(0, compilerSeconds) / count)
                .put(ALLOCATED, (double) bytes / count);
    }

    static List<String> table(Results results, List<String> workloads) {
        List<String> lines = new ArrayList<>(List.of(
                "| for a message | CPU µs, release | today | ratio | allocated bytes, release | today | ratio | worse |",
                "|---|---:|---:|---:|---:|---:|---:|---|"));
        for (String workload : workloads) {
            List<String> cells = new ArrayList<>();
            List<String> worse = new ArrayList<>();
            for (String key : List.of(CPU, ALLOCATED)) {
                double before = results.median(workload, RELEASE, key);
                double now = results.median(workload, TODAY, key);
                cells.add(PerformanceTables.number(before));
                cells.add(PerformanceTables.number(now));
                cells.add(PerformanceTables.ratio(now / before));
                boolean isAlwaysHigher = results.values(workload, TODAY, key).allMatch(value -> value > before);
                if (isAlwaysHigher && now > before * (key.equals(CPU) ? CPU_RATIO_MAX : ALLOCATED_RATIO_MAX)) {
                    worse.add(key.equals(CPU) ? "CPU" : "allocation");
                }
            }
            cells.add(String.join(", ", worse));
            lines.add(PerformanceTables.line(workload, cells));
        }
        return lines;
    }
}
