package io.ternmq.bench.compare;

import io.ternmq.bench.measure.DiskCounters;
import io.ternmq.bench.measure.LoopDisk;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.throughput.AgeingLoad;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;

/** Ages Apache Kafka and TernMQ in turn on equal, small disks. {@code bench/README.md} has the method and options. */
public final class AgeingBench {
    private static final int SEGMENTS_PER_DISK = 64;

    private final PrintStream out;
    private final Path work;
    private final Path tern;
    private final Kafka kafka;
    private final List<String> parts;
    private final List<String> servers;
    private final int nodeCount;
    private final int diskMib;
    private final int turns;
    private final long turnMs;
    private final int awayTurns;
    private final Map<String, String> ternSettings;
    private final Map<String, List<String>> rows = new LinkedHashMap<>();

    /** @param ports by which the processes are known */
    private record Nodes(ServerProcesses processes, List<Integer> ports, List<Integer> kafkaPorts) {
        String address() {
            return kafkaPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        }
    }

    public AgeingBench(Options options, PrintStream out) {
        this.out = out;
        work = options.directory("work");
        tern = options.directory("tern");
        kafka = new Kafka(options.directory("kafka"), work);
        parts = options.someOf("parts", "turns", List.of("turns", "follower"));
        servers = options.someOf("servers", "kafka,ternmq", List.of("kafka", "ternmq"));
        nodeCount = Integer.parseInt(options.oneOf("nodes", "1", "3"));
        diskMib = options.positiveCount("disk-mib", 256);
        turns = options.positiveCount("turns", 20);
        turnMs = options.secondsAsMs("turn-seconds", 3.5);
        awayTurns = options.count("away-turns", nodeCount == 1 ? 0 : turns / 4);
        ternSettings = options.settings("settings");
        options.rejectUnknown();
        if (awayTurns > (nodeCount == 1 ? 0 : turns / 2)) {
            throw new IllegalArgumentException(
                    "away-turns: " + awayTurns + " (expected: 0, or up to half of the turns with --nodes 3)");
        }
    }

    public int run() throws IOException, InterruptedException, ExecutionException {
        Children.endWithThisProcess();
        if (parts.contains("turns")) {
            compareServers();
        }
        if (parts.contains("follower")) {
            new ReturningFollower(tern, work, out).run(diskMib / 2);
        }
        return 0;
    }

    private void compareServers() throws IOException, InterruptedException, ExecutionException {
        for (String server : servers) {
            List<LoopDisk> disks = new ArrayList<>();
            try {
                for (int node = 1; node <= nodeCount; node++) {
                    disks.add(new LoopDisk(work.resolve("disk-" + node), diskMib));
                }
                List<Path> data = disks.stream().map(LoopDisk::dataDirectory).toList();
                Nodes nodes = server.equals("kafka") ? startKafka(data) : startTernMq(data);
                try {
                    measure(server, nodes, disks);
                } finally {
                    nodes.processes().kill();
                }
            } finally {
                for (LoopDisk disk : disks) {
                    disk.close();
                }
            }
        }
        out.println("| figure | " + String.join(" | ", servers) + " |");
        rows.forEach((figure, values) -> out.println("| " + figure + " | " + String.join(" | ", values) + " |"));
        out.flush();
    }

    private long segmentBytes() {
        return Math.max(1 << 20, ((long) diskMib << 20) / SEGMENTS_PER_DISK);
    }

    /** Kafka's periodic tasks are scaled down with the disk. */
    private Nodes startKafka(List<Path> data) throws IOException, InterruptedException {
        List<String> settings = List.of(
                "log.segment.bytes=" + segmentBytes(),
                "log.retention.check.interval.ms=100",
                "log.segment.delete.delay.ms=0",
                "log.initial.task.delay.ms=0",
                "log.cleaner.backoff.ms=1000");
        return new Nodes(kafka.start(data, settings), Kafka.ports(data.size()), Kafka.ports(data.size()));
    }

    private Nodes startTernMq(List<Path> data) throws IOException, InterruptedException {
        List<String> settings = new ArrayList<>(List.of(
                "log.segment-size=" + segmentBytes(),
                "log.checkpoint-size=" + segmentBytes(),
                "log.reserve-size=" + segmentBytes(),
                "log.erasure-time=1m",
                "log.scrub-rate=0")); // it would count as reads of the small topic
        ternSettings.forEach((name, value) -> settings.add(name + "=" + value));
        if (data.size() == 1) {
            return new Nodes(
                    new TernMq(tern, work).start(data.get(0), Flush.ASYNC, settings),
                    List.of(Ports.BROKER),
                    List.of(Ports.KAFKA));
        }
        return new Nodes(
                new TernMqCluster(tern, work, 1).start(data, settings),
                TernMqCluster.NODES,
                TernMqCluster.kafkaPorts());
    }

    private void measure(String server, Nodes nodes, List<LoopDisk> disks)
            throws IOException, InterruptedException, ExecutionException {
        LoopDisk first = disks.get(0);
        long half = first.capacityBytes() / 2;
        try (var load = new AgeingLoad(nodes.address(), nodeCount, half * 1e3 / turnMs)) {
            double unused = load.sendToBusyTopic(2 * half);
            load.awaitTimers();
            double baselineMs = load.sendToArchive(half);
            long rejectedBefore = load.rejectedCount();
            var absence = new FutureTask<>(() -> stopOneNode(nodes));
            new Thread(absence, "absence").start();
            unused = load.sendToBusyTopic(half * turns / 2);
            boolean unusedWasAway = absence.get();
            long backupBytes = server.equals("ternmq") ? backUp(Directories.recreate(backupDirectory())) : 0;
            long writtenBytes = -first.writtenBytes();
            long sentBytes = -load.sentBytes();
            double ageingMs = load.sendToBusyTopic(half * turns / 2);
            writtenBytes += first.writtenBytes();
            sentBytes += load.sentBytes();
            put(server, "sends rejected or retried", "%.0f", (double) (load.rejectedCount() - rejectedBefore));
            put(server, "bytes written per byte sent", "%.2f", (double) writtenBytes / sentBytes);
            put(
                    server,
                    "incremental backup per byte sent",
                    server.equals("ternmq") ? "%.2f" : "none",
                    server.equals("ternmq") ? (double) (backUp(backupDirectory()) - backupBytes) / sentBytes : 0);
            put(server, "p99 of sends without freeing, ms", "%.1f", baselineMs);
            put(server, "p99 of sends while space is freed, against that", "%.2f ×", ageingMs / baselineMs);
            put(
                    server,
                    "anonymous memory, MiB",
                    "%.0f",
                    nodes.processes().processes().anonymousMib());
            load.awaitTimers();
            DiskCounters.awaitQuiet(nodes.processes().processes());
            read(server, load, disks);
            long liveBytes = load.fill(first.capacityBytes(), nodes.processes()::hasExited);
            put(server, "live data at the first rejection", "%.0f %%", 100.0 * liveBytes / first.capacityBytes());
        }
    }

    private Path backupDirectory() {
        return work.resolve("backup-data");
    }

    /** Runs {@code tern backup}, and returns the size of all backups. */
    private long backUp(Path destination) throws IOException, InterruptedException {
        String[] command = {
            tern.resolve("bin/tern").toString(),
            "backup",
            destination.toString(),
            "--connect",
            "127.0.0.1:" + Ports.BROKER
        };
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("tern backup failed: " + output);
        }
        return Directories.bytes(destination);
    }

    private void read(String server, AgeingLoad load, List<LoopDisk> disks) throws IOException {
        long readBytes = 0;
        for (LoopDisk disk : disks) {
            disk.dropCache();
            readBytes -= disk.readBytes();
        }
        int lost = load.countLostOfSmallTopic();
        for (LoopDisk disk : disks) {
            readBytes += disk.readBytes();
        }
        put(
                server,
                "bytes read from a cold disk for the small topic",
                "%.1f ×",
                (double) readBytes / load.smallTopicBytes());
        put(server, "live records lost", "%.0f", lost + load.countLostOfOtherTopics());
    }

    /** Stops a node that does not lead the busy topic, and starts it again. The first node is Kafka's controller. */
    private boolean stopOneNode(Nodes nodes) throws IOException, InterruptedException, ExecutionException {
        if (awayTurns == 0) {
            return false;
        }
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", nodes.address()))) {
            int leaderPort = leaderPort(admin, "busy");
            int port = nodes.ports().get(nodes.kafkaPorts().get(2) == leaderPort ? 1 : 2);
            nodes.processes().stop(port);
            TimeUnit.MILLISECONDS.sleep(awayTurns * turnMs);
            nodes.processes().restart(port);
        }
        return true;
    }

    /** Returns the Kafka port of the leader of a topic's first partition. */
    static int leaderPort(Admin admin, String topic) throws InterruptedException, ExecutionException {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .partitions()
                .get(0)
                .leader()
                .port();
    }

    private void put(String server, String figure, String format, double value) {
        String text = String.format(Locale.ROOT, format, value);
        rows.computeIfAbsent(figure, absent -> new ArrayList<>()).add(text);
        out.println(server + ": " + figure + ": " + text);
        out.flush();
    }
}
