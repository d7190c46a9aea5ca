package io.ternmq.bench.compare;

import io.ternmq.bench.measure.MachineDisks;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * Runs Kafka's own performance tools against Apache Kafka and against TernMQ, and prints a table of medians.
 * <pre>
 *   --tern DIR   --kafka DIR   --work DIR   --messages 10000000   --runs 3   --only REGEX (kafka, tern, tern-fsync)
 * </pre>
 */
public final class KafkaToolsBench {

    private static final String ADDRESS = "127.0.0.1:" + Ports.KAFKA;
    private static final int PARTITIONS = 8;
    private static final String PRODUCER = "acks=all linger.ms=5 batch.size=131072";

    private final PrintStream out;
    private final Kafka kafka;
    private final TernMq tern;
    private final int messages;
    private final int runs;
    private final Pattern only;

    /** The results of all runs, by figure and setup. */
    private final Map<String, Map<String, List<Double>>> results = new LinkedHashMap<>();

    public KafkaToolsBench(Options options, PrintStream out) {
        this.out = out;
        Path work = options.directory("work");
        tern = new TernMq(options.directory("tern"), work);
        kafka = new Kafka(options.directory("kafka"), work);
        messages = options.count("messages", 10_000_000);
        runs = options.count("runs", 3);
        only = Pattern.compile(options.text("only", ".*"));
        options.rejectUnknown();
    }

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        for (int run = 0; run < runs; run++) {
            measure("kafka", kafka, Flush.ASYNC);
            measure("tern", tern, Flush.ASYNC);
            measure("tern-fsync", tern, Flush.SYNC);
        }
        out.println("| figure | Kafka | TernMQ | TernMQ with fsync |");
        results.forEach((figure, bySetup) -> {
            double peer = median(bySetup.get("kafka"));
            out.printf(Locale.ROOT, "| %s | %,.0f |", figure, peer);
            for (String setup : List.of("tern", "tern-fsync")) {
                double ours = median(bySetup.get(setup));
                out.printf(Locale.ROOT, " %,.0f (%.2f ×) |", ours, ours / peer);
            }
            out.println();
        });
        out.flush();
        return 0;
    }

    private static double median(@Nullable List<Double> values) {
        return values == null
                ? Double.NaN
                : Median.of(values.stream().mapToDouble(value -> value).toArray());
    }

    private void measure(String setup, Contender contender, Flush flush) throws IOException, InterruptedException {
        if (!only.matcher(setup).matches()) {
            return;
        }
        MachineDisks.sync();
        try (Server server = contender.start(flush)) {
            sendFirstRecord();
            record(setup, "start to the first acknowledged record, ms", (double)
                    (System.currentTimeMillis() - server.startMs()));
            prepare();
            record(setup, "producer, 100 B, records a second", produce("small", messages, 100));
            record(setup, "consumer, 100 B, records a second", consume("ConsumerPerformance", "readers", messages));
            record(
                    setup,
                    "share consumer, 100 B, records a second",
                    consume("ShareConsumerPerformance", "sharers", messages / 5));
            record(setup, "producer, 1 KB, records a second", produce("large", messages / 5, 1_024));
            record(setup, "resident memory afterwards, MiB", server.processes().residentMib());
        } catch (ExecutionException e) {
            throw new IOException(setup + " rejected a request", e);
        }
    }

    private void record(String setup, String figure, double value) {
        results.computeIfAbsent(figure, absent -> new HashMap<>())
                .computeIfAbsent(setup, absent -> new ArrayList<>())
                .add(value);
        out.printf(Locale.ROOT, "%s: %s: %,.0f%n", setup, figure, value);
        out.flush();
    }

    private static void sendFirstRecord() throws InterruptedException, ExecutionException {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", ADDRESS, "retry.backoff.ms", 10, "reconnect.backoff.max.ms", 50);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("first", "record")).get();
        }
    }

    private static void prepare() throws InterruptedException, ExecutionException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", ADDRESS))) {
            admin.createTopics(Stream.of("small", "large")
                            .map(name -> new NewTopic(name, PARTITIONS, (short) 1))
                            .toList())
                    .all()
                    .get();
            var earliest =
                    new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.GROUP, "sharers"), List.of(earliest)))
                    .all()
                    .get();
        }
    }

    private double produce(String topic, int count, int bytes) throws IOException, InterruptedException {
        String summary = tool(
                "ProducerPerformance",
                "--topic " + topic + " --num-records " + count + " --record-size " + bytes
                        + " --throughput -1 --command-property " + PRODUCER);
        // 1000 records sent, 2000.0 records/sec (…
        return Double.parseDouble(summary.split(" ", -1)[3]);
    }

    /** Returns the rate while fetching, without the time to join the group. */
    private double consume(String name, String group, int count) throws IOException, InterruptedException {
        List<String> lines =
                lines(name, "--topic small --group " + group + " --num-records " + count + " --timeout 60000");
        List<String> columns = List.of(lines.get(lines.size() - 2).split(", ", -1));
        String[] values = lines.get(lines.size() - 1).split(", ", -1);
        if (Long.parseLong(values[columns.indexOf("data.consumed.in.nMsg")]) < count) {
            throw new IOException(name + " did not get all records: " + lines);
        }
        return Double.parseDouble(
                values[columns.indexOf(columns.contains("fetch.nMsg.sec") ? "fetch.nMsg.sec" : "nMsg.sec")]);
    }

    private String tool(String name, String arguments) throws IOException, InterruptedException {
        List<String> lines = lines(name, arguments);
        return lines.get(lines.size() - 1);
    }

    private List<String> lines(String name, String arguments) throws IOException, InterruptedException {
        List<String> words = List.of(("--bootstrap-server " + ADDRESS + " " + arguments).split(" ", -1));
        Process process = new ProcessBuilder(
                        OwnSession.of(kafka.command("512m", "org.apache.kafka.tools." + name, words)))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0 || output.contains("Exception")) {
            throw new IOException(name + " failed: " + output);
        }
        return output.lines().toList();
    }
}
