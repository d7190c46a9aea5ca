package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Runs Apache Kafka the way its own scripts start it.
 *
 * @param libraryDirectory the directory with Kafka's jars
 * @param workDirectory for Kafka's log, configuration and output
 * @param brokerHeap such as {@code 1g}
 */
record Kafka(Path libraryDirectory, Path workDirectory, String brokerHeap) implements Contender {
    private static final int PORTS_APART = 100;

    Kafka(Path libraryDirectory, Path workDirectory) {
        this(libraryDirectory, workDirectory, "1g");
    }

    @Override
    public String name() {
        return "Kafka";
    }

    @Override
    public Server start(Flush flush) throws IOException, InterruptedException {
        if (flush != Flush.ASYNC) {
            throw new IllegalArgumentException(
                    "flush: " + flush + " (expected: ASYNC, as Kafka does not fsync before acknowledging)");
        }
        return start(1, List.of());
    }

    /**
     * Starts brokers that replicate every partition on all of them. The first one is also the controller.
     *
     * @param overrides {@code NAME=VALUE} settings that replace the usual ones
     */
    Server start(int brokers, List<String> overrides) throws IOException, InterruptedException {
        Path data = Directories.recreate(dataDirectory());
        return start(
                IntStream.rangeClosed(1, brokers)
                        .mapToObj(node -> data.resolve("n" + node))
                        .toList(),
                overrides);
    }

    /** Starts a broker in each empty directory, with additional {@code KEY=VALUE} settings. */
    ServerProcesses start(List<Path> data, List<String> settings) throws IOException, InterruptedException {
        Path configuration = Directories.recreate(workDirectory.resolve("kafka-conf"));
        String clusterId = newId();
        for (int node = 1; node <= data.size(); node++) {
            int port = ports(data.size()).get(node - 1);
            List<String> lines = new ArrayList<>(properties(node, port, data.size(), data.get(node - 1)));
            lines.addAll(settings);
            Path properties = Files.write(configuration.resolve(node + ".properties"), lines);
            format(clusterId, properties);
        }
        ServerProcesses server = new ServerProcesses(workDirectory.resolve("logs")); // its start excludes formatting
        for (int node = 1; node <= data.size(); node++) {
            List<String> properties =
                    List.of(configuration.resolve(node + ".properties").toString());
            int port = ports(data.size()).get(node - 1);
            server.start("kafka-" + node, command(brokerHeap, "kafka.Kafka", properties), Map.of(), port);
        }
        return server;
    }

    static List<Integer> ports(int brokers) {
        return IntStream.range(0, brokers)
                .mapToObj(i -> Ports.KAFKA + i * PORTS_APART)
                .toList();
    }

    Path dataDirectory() {
        return workDirectory.resolve("kafka-data");
    }

    private void format(String clusterId, Path properties) throws IOException, InterruptedException {
        List<String> arguments = List.of("format", "-t", clusterId, "-c", properties.toString());
        Process process = new ProcessBuilder(command("256m", "kafka.tools.StorageTool", arguments))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("Kafka's storage could not be formatted: " + output);
        }
    }

    private static List<String> properties(int node, int port, int brokers, Path data) {
        String listener = "PLAINTEXT://127.0.0.1:" + port;
        return List.of(
                "process.roles=broker" + (node == 1 ? ",controller" : ""),
                "node.id=" + node,
                "controller.quorum.voters=1@127.0.0.1:" + Ports.KAFKA_CONTROLLER,
                "listeners=" + listener + (node == 1 ? ",CONTROLLER://127.0.0.1:" + Ports.KAFKA_CONTROLLER : ""),
                "advertised.listeners=" + listener,
                "controller.listener.names=CONTROLLER",
                "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
                "log.dirs=" + data,
                "default.replication.factor=" + brokers,
                "min.insync.replicas=" + (brokers / 2 + 1),
                "offsets.topic.replication.factor=1",
                "offsets.topic.num.partitions=1",
                "transaction.state.log.replication.factor=1",
                "transaction.state.log.min.isr=1",
                // By default a transaction pauses for 20 ms if the producer's previous one is still ending.
                "add.partitions.to.txn.retry.backoff.ms=1",
                "share.coordinator.state.topic.replication.factor=1",
                "share.coordinator.state.topic.min.isr=1",
                "share.coordinator.state.topic.num.partitions=1",
                // By default a new share group waits up to 5 s for its partitions, which would count as reading time.
                "group.share.min.heartbeat.interval.ms=100",
                "group.share.heartbeat.interval.ms=100",
                "group.initial.rebalance.delay.ms=0");
    }

    List<String> command(String heap, String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms" + heap,
                "-Xmx" + heap,
                "-XX:+UseG1GC",
                "-cp",
                libraryDirectory + "/*",
                mainClass));
        command.addAll(arguments);
        return command;
    }

    private static String newId() {
        UUID id = UUID.randomUUID();
        byte[] bytes = ByteBuffer.allocate(16)
                .putLong(id.getMostSignificantBits() >>> 1) // an id that starts with '-' would be parsed as an option
                .putLong(id.getLeastSignificantBits())
                .array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
