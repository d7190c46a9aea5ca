package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.MachineDisks;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Compares Apache Kafka and TernMQ under the {@code throughput} load, and prints a table of medians.
 * <pre>
 *   --tern DIR   --kafka DIR   --work DIR   --messages 4000000   --runs 3   --only REGEX (of the setups' names)
 * </pre>
 */
public final class KafkaBench {
    private static final String SENDS = "--steps none";
    private static final String LARGE = SENDS + " --size 1024";

    private static final List<Row> ROWS = List.of(
            new Row("sends of 100 B a second", "tern", "send_s", "kafka", "send_s"),
            new Row("sends of 1 KB a second", "tern-large", "send_s", "kafka-large", "send_s"),
            new Row("sends of 100 B, fsync on our side only", "tern-fsync", "send_s", "kafka", "send_s"),
            new Row("sends of 1 KB, fsync on our side only", "tern-fsync-large", "send_s", "kafka-large", "send_s"),
            new Row("reads by offset a second", "tern", "offset_s", "kafka", "offset_s"),
            new Row("reads by lease, against the consumer", "tern", "lease_s", "kafka", "offset_s"),
            new Row("reads by lease, against the share consumer", "tern", "lease_s", "kafka", "lease_s"),
            new Row("three nodes, against three brokers", "tern-three", "send_s", "kafka-three", "send_s"),
            new Row("three nodes, against one TernMQ server", "tern-three", "send_s", "tern-fsync", "send_s"),
            new Row("p99 at 100,000 a second, µs", "tern-fsync-paced", "p99_us", "kafka-paced", "p99_us"));

    private final PrintStream out;
    private final Path work;
    private final Path tern;
    private final Kafka kafka;
    private final int messages;
    private final int runs;
    private final Pattern only;
    private final Map<String, List<JsonLine>> results = new HashMap<>();

    private record Row(String figure, String setup, String key, String peerSetup, String peerKey) {}

    private interface Starter {
        Server start() throws IOException, InterruptedException;
    }

    public KafkaBench(Options options, PrintStream out) {
        this.out = out;
        work = options.directory("work");
        tern = options.directory("tern");
        kafka = new Kafka(options.directory("kafka"), work);
        messages = options.count("messages", 4_000_000);
        runs = options.count("runs", 3);
        only = Pattern.compile(options.text("only", ""));
        options.rejectUnknown();
    }

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        var single = new TernMq(tern, work);
        var cluster = new TernMqCluster(tern, work, 1);
        String nodes = " --address tern://" + cluster.address().replace(';', ',');
        String paced = "--rate 100000 --warmup " + messages / 4 * 3;
        // A cluster gets a longer warm-up, because three JVMs take longer than one to compile their hot code.
        String replicated = SENDS + " --warmup " + messages;
        for (int run = 0; run < runs; run++) {
            measure("kafka", () -> kafka.start(Flush.ASYNC), "", messages);
            measure("tern", () -> single.start(Flush.ASYNC), "", messages);
            measure("tern-fsync", () -> single.start(Flush.SYNC), SENDS, messages);
            measure("kafka-large", () -> kafka.start(Flush.ASYNC), LARGE, messages / 4);
            measure("tern-large", () -> single.start(Flush.ASYNC), LARGE, messages / 4);
            measure("tern-fsync-large", () -> single.start(Flush.SYNC), LARGE, messages / 4);
            measure("kafka-three", () -> kafka.start(3, List.of()), replicated, messages);
            measure("tern-three", () -> cluster.start(Flush.SYNC), replicated + nodes, messages);
            measure("kafka-paced", () -> kafka.start(Flush.ASYNC), paced, messages);
            measure("tern-fsync-paced", () -> single.start(Flush.SYNC), paced, messages);
        }
        out.println("| figure | TernMQ | peer | ratio |");
        for (Row row : ROWS) {
            if (results.containsKey(row.setup()) && results.containsKey(row.peerSetup())) {
                double ours = median(row.setup(), row.key());
                double peer = median(row.peerSetup(), row.peerKey());
                out.printf(Locale.ROOT, "| %s | %,.0f | %,.0f | %.2f × |%n", row.figure(), ours, peer, ours / peer);
            }
        }
        out.flush();
        return 0;
    }

    private void measure(String setup, Starter starter, String options, int count)
            throws IOException, InterruptedException {
        if (!only.matcher(setup).find()) {
            return;
        }
        MachineDisks.sync();
        try (Server server = starter.start()) {
            List<String> arguments = new ArrayList<>(List.of("--client", setup.startsWith("kafka") ? "kafka" : "tern"));
            arguments.addAll(List.of("--messages", Integer.toString(count), "--pids", Bench.pids(server.processes())));
            arguments.addAll(options.isEmpty() ? List.of() : List.of(options.split(" ", -1)));
            JsonLine line = new Tool(work).with(tern.resolve("lib"), "netty-").run("throughput", arguments);
            results.computeIfAbsent(setup, absent -> new ArrayList<>()).add(line);
            out.println(setup + " " + line);
            out.flush();
        }
    }

    private double median(String setup, String key) {
        return Median.of(results.getOrDefault(setup, List.of()).stream()
                .flatMapToDouble(line -> line.number(key).stream())
                .toArray());
    }
}
