package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Compaction with Kafka's Java client, each part on a new server with a heap of 256 MB. It fails if a key loses its
 * latest value, or if the topic or the log has not shrunk after 15 minutes.
 * <pre>
 *   --tern DIR   --work DIR   --parts shrink,keys,rate   --count 10000000   --keys 1000000   --rounds 3
 * </pre>
 */
public final class CompactionBench {
    private static final String TOPIC = "table";
    private static final String SERVERS = "bootstrap.servers";
    private static final String ADDRESS = "127.0.0.1:9092";
    private static final Map<String, String> COMPACTED = Map.of("cleanup.policy", "compact");
    private static final int HOT_KEYS = 1_000;
    private static final String PADDING = " ".repeat(93);
    private static final double TIMEOUT_S = 900;

    /** The active segment with the default size, and the preallocated space. */
    private static final double LOG_MB_MAX = 280;

    private final PrintStream out;
    private final TernMq tern;
    private final String parts;
    private final int count;
    private final int keys;
    private final int rounds;

    public CompactionBench(Options options, PrintStream out) {
        this.out = out;
        tern = new TernMq(options.directory("tern"), options.directory("work"), Map.of("TERN_HEAP", "256m"));
        parts = options.text("parts", "shrink,keys,rate");
        count = options.count("count", 10_000_000);
        keys = options.count("keys", 1_000_000);
        rounds = options.count("rounds", 3);
        options.rejectUnknown();
    }

    public int run() throws Exception {
        Children.endWithThisProcess();
        for (String part : parts.split(",", -1)) {
            JsonLine result = switch (part) {
                case "shrink" -> withTopic(COMPACTED, this::shrink);
                // Without a maximum lag, up to half of the records would rightly stay uncompacted.
                case "keys" ->
                    withTopic(Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "10000"), this::manyKeys);
                case "rate" -> rate();
                default -> throw new IllegalArgumentException("parts: " + part + " (expected: shrink, keys or rate)");
            };
            out.println(new JsonLine().put("part", part).putAll(result));
            out.flush();
        }
        return 0;
    }

    /** The grace period is off, because it would keep freed segments on the disk for an hour. */
    private <T> T withTopic(Map<String, String> settings, Callable<T> part) throws Exception {
        Server server = tern.start(Flush.SYNC, "backup.grace=0");
        try (server;
                Admin admin = Admin.create(Map.of(SERVERS, ADDRESS))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1).configs(settings)))
                    .all()
                    .get();
            return part.call();
        }
    }

    private JsonLine shrink() throws Exception {
        var line = new JsonLine().put("sent", count).put("sends_per_s", send(count, HOT_KEYS));
        long startNs = System.nanoTime();
        line.put("log_mb_before", megabytes("log")).put("index_mb_before", megabytes("index"));
        int leftMax = Math.max(HOT_KEYS, count / 100);
        line.put("compacted_after_s", await(startNs, () -> read(count, HOT_KEYS, leftMax) <= leftMax));
        line.put("freed_after_s", await(startNs, () -> megabytes("log") <= LOG_MB_MAX));
        return line.put("left_pct", 100.0 * read(count, HOT_KEYS, count) / count)
                .put("log_mb_after", megabytes("log"))
                .put("index_mb_after", megabytes("index"));
    }

    private JsonLine manyKeys() throws Exception {
        var line = new JsonLine().put("sent", 2L * keys).put("sends_per_s", send(2 * keys, keys));
        return line.put("compacted_after_s", await(System.nanoTime(), () -> read(2 * keys, keys, keys) == keys))
                .put("left", keys);
    }

    /** With segment.ms=1000, compaction runs during the sends instead of a minute later. */
    private JsonLine rate() throws Exception {
        double[] plain = new double[rounds];
        double[] compacted = new double[rounds];
        for (int i = 0; i < rounds; i++) {
            plain[i] = withTopic(Map.of(), this::warmRate);
            compacted[i] = withTopic(Map.of("cleanup.policy", "compact", "segment.ms", "1000"), this::warmRate);
        }
        return new JsonLine()
                .put("plain_per_s", Median.of(plain))
                .put("compacted_per_s", Median.of(compacted))
                .put("lost_pct", 100 * (1 - Median.of(compacted) / Median.of(plain)));
    }

    private double warmRate() {
        var _ = send(count / 5, HOT_KEYS);
        return send(count, HOT_KEYS);
    }

    /** Updates the keys in turn, each time with the record's number. Returns the records per second. */
    private static double send(int records, int keyCount) {
        var failure = new AtomicReference<Exception>();
        long startNs = System.nanoTime();
        try (var producer = new KafkaProducer<>(
                Map.of(SERVERS, ADDRESS, "batch.size", 131_072), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < records; i++) {
                var _ = producer.send(
                        new ProducerRecord<>(TOPIC, "key" + i % keyCount, i + PADDING),
                        (metadata, error) -> failure.compareAndSet(null, error));
            }
        }
        if (failure.get() != null) {
            throw new IllegalStateException("a send failed", failure.get());
        }
        return records / secondsSince(startNs);
    }

    /** Counts the topic's records, and stops early once it must have more than the limit. */
    private static int read(int sent, int keyCount, int limit) {
        var partition = new TopicPartition(TOPIC, 0);
        int obsolete = 0;
        int latest = 0;
        long startNs = System.nanoTime();
        try (var consumer = new KafkaConsumer<>(
                Map.of(SERVERS, ADDRESS, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 10),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(partition));
            while (consumer.position(partition) < sent && secondsSince(startNs) < TIMEOUT_S) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                    if (record.offset() >= sent - keyCount && record.value().equals(record.offset() + PADDING)) {
                        latest++;
                    } else if (++obsolete + keyCount > limit) {
                        return limit + 1;
                    }
                }
            }
        }
        if (latest != keyCount) {
            throw new IllegalStateException("latest values: " + latest + " (expected: " + keyCount + ")");
        }
        return obsolete + latest;
    }

    private double megabytes(String directory) throws IOException {
        Path path = tern.dataDirectory().resolve("shard-0").resolve(directory);
        try (Stream<Path> files = Files.list(path)) {
            return files.mapToLong(file -> file.toFile().length()).sum() / 1e6; // 0 if it was just deleted
        }
    }

    /** Returns the seconds from the start until the condition held. */
    private static double await(long startNs, Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            if (secondsSince(startNs) > TIMEOUT_S) {
                throw new IllegalStateException("not compacted after " + TIMEOUT_S + " s");
            }
            TimeUnit.SECONDS.sleep(5);
        }
        return secondsSince(startNs);
    }

    private static double secondsSince(long startNs) {
        return (System.nanoTime() - startNs) / 1e9;
    }
}
