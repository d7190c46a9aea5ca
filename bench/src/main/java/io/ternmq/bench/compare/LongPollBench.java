package io.ternmq.bench.compare;

import io.ternmq.Reader;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Measures how long after its deadline a long poll on an empty topic ends. Takes {@code --tern DIR --work DIR}. */
public final class LongPollBench {
    private static final String TOPIC = "idle";
    private static final Duration WAIT = Duration.ofMillis(23);
    private static final int POLLS = 50;
    private static final Duration WARM_UP_WAIT = Duration.ofMillis(1);
    private static final Duration WARM_UP = Duration.ofSeconds(3);
    private static final int HTTP_PORT = 8_080;

    private final PrintStream out;
    private final Path work;
    private final Path tern;

    private interface Poll {
        void run(Duration wait) throws Exception;
    }

    public LongPollBench(Options options, PrintStream out) {
        this.out = out;
        work = options.directory("work");
        tern = options.directory("tern");
        options.rejectUnknown();
    }

    public int run() throws Exception {
        Children.endWithThisProcess();
        out.println("| ms after a deadline of " + WAIT.toMillis() + " ms | median | most |\n|---|---:|---:|");
        measureJava("embedded", "file:" + Directories.recreate(work.resolve("embedded-data")));
        var single = new TernMq(tern, work, Map.of());
        for (int shards : List.of(1, 3)) {
            Path data = Directories.recreate(single.dataDirectory());
            try (ServerProcesses server = single.start(data, Flush.SYNC, List.of("server.shards=" + shards))) {
                server.awaitOutput("ternmq", " is ready");
                measureJava("shards: " + shards, "tern://127.0.0.1:" + Ports.BROKER);
                measureHttp("shards: " + shards);
                measureKafka("shards: " + shards);
            }
        }
        try (var database = DatabaseServer.durable(DatabaseKind.POSTGRESQL)) {
            measureJava("PostgreSQL", database.url());
            try (ServerProcesses server = new ServerProcesses(work.resolve("logs"))) {
                startOnDatabase(server, database.url());
                measureHttp("PostgreSQL");
            }
        }
        return 0;
    }

    private void startOnDatabase(ServerProcesses server, String url) throws Exception {
        Path driver = Path.of(DriverManager.getDriver(url)
                .getClass()
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path drivers = Directories.recreate(work.resolve("drivers-data"));
        Files.copy(driver, drivers.resolve(driver.getFileName()));
        List<String> command = List.of(
                tern.resolve("bin/tern").toString(),
                "server",
                "--store",
                url,
                "--data",
                Directories.recreate(work.resolve("store-data")).toString());
        server.start("store", command, Map.of("TERN_DRIVERS", drivers.toString()), HTTP_PORT);
        server.awaitOutput("store", " is ready");
    }

    private void measureJava(String queue, String url) throws Exception {
        try (TernMQ mq = TernMQ.at(url).open()) {
            mq.admin().putTopic(TOPIC, 2);
            try (Receiver receiver = mq.receiver("java", TOPIC).open()) {
                measure(queue + ", Java by lease", wait -> receiver.receive(1, Duration.ofMinutes(1), wait));
            }
            try (Reader reader = mq.reader(TOPIC).open()) {
                measure(queue + ", Java by offset", wait -> reader.read(1, wait));
            }
        }
    }

    private void measureHttp(String queue) throws Exception {
        measure(queue + ", HTTP", wait -> {
            var take = URI.create("http://127.0.0.1:" + HTTP_PORT + "/api/v1/groups/http/take?topic=" + TOPIC + "&wait="
                    + wait.toMillis() + "ms");
            var connection = (HttpURLConnection) take.toURL().openConnection();
            connection.setRequestMethod("POST");
            try (InputStream response = connection.getInputStream()) {
                response.readAllBytes();
            }
        });
    }

    private void measureKafka(String queue) throws Exception {
        try (var warmUp = kafkaConsumer(WARM_UP_WAIT);
                var measured = kafkaConsumer(WAIT)) {
            measure(queue + ", Kafka", wait -> awaitFetch(wait.equals(WAIT) ? measured : warmUp));
        }
    }

    private static KafkaConsumer<byte[], byte[]> kafkaConsumer(Duration wait) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", "127.0.0.1:" + Ports.KAFKA, "fetch.max.wait.ms", (int) wait.toMillis());
        var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.assign(List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 1)));
        return consumer;
    }

    /** The consumer hides its fetches, so one has ended when its count of responses has risen. */
    private static void awaitFetch(KafkaConsumer<?, ?> consumer) {
        var fetches = consumer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("fetch-total"))
                .findFirst()
                .orElseThrow();
        for (Object before = fetches.metricValue(); before.equals(fetches.metricValue()); ) {
            consumer.poll(Duration.ZERO);
        }
    }

    private void measure(String name, Poll poll) throws Exception {
        for (long endNanos = System.nanoTime() + WARM_UP.toNanos(); endNanos - System.nanoTime() > 0; ) {
            poll.run(WARM_UP_WAIT);
        }
        double[] lateMs = new double[POLLS];
        for (int i = -POLLS; i < POLLS; i++) { // the first half lets the JIT compilers finish
            long startNanos = System.nanoTime();
            poll.run(WAIT);
            lateMs[Math.max(0, i)] = (System.nanoTime() - startNanos - WAIT.toNanos()) / 1e6;
        }
        double most = Arrays.stream(lateMs).max().orElseThrow();
        out.printf(Locale.ROOT, "| %s | %.1f | %.1f |%n", name, Median.of(lateMs), most);
    }
}
