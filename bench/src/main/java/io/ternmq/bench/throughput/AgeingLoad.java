package io.ternmq.bench.throughput;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Sends large records at a fixed rate with Kafka's client, to an archive or to a topic that keeps them for a second.
 * Among them are the records of a compacted zstd topic, of a small topic, timers, and records that are deleted after
 * use, as Kafka Streams does with a repartition topic. Not thread-safe.
 */
public final class AgeingLoad implements AutoCloseable {
    private static final int LARGE_BYTES = 8_192;
    private static final int SMALL_BYTES = 1_024;
    private static final int KEYS = 20_000;

    // How many large records are sent for each of the others.
    private static final int PER_UPDATE = 4;
    private static final int PER_SMALL = 128;
    private static final int PER_TIMER = 256;
    private static final int PER_REPARTITIONED = 32;
    private static final int PER_DELETION = 4_096;

    private final String address;
    private final double bytesPerSecond;
    private final AgeingStream archive = AgeingStream.ofNoise("archive", LARGE_BYTES);
    private final AgeingStream busy = AgeingStream.ofNoise("busy", LARGE_BYTES);
    private final AgeingStream small = AgeingStream.ofNoise("small", SMALL_BYTES);
    private final AgeingStream timers = AgeingStream.ofNoise("timers", SMALL_BYTES);
    private final AgeingStream repartition = AgeingStream.ofNoise("repartition", SMALL_BYTES);
    private final AgeingStream table;
    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> plain;
    private final KafkaProducer<byte[], byte[]> compressing;
    private final AtomicLong failedCount = new AtomicLong();
    private final Random random = new Random(1);
    private long timersDueNs;

    /** Creates the topics. */
    public AgeingLoad(String address, int replicas, double bytesPerSecond)
            throws InterruptedException, ExecutionException {
        this.address = address;
        this.bytesPerSecond = bytesPerSecond;
        List<ProducerRecord<byte[], byte[]>> events = new OrderEvents(KEYS + 1).records("table");
        table = new AgeingStream(
                "table", number -> events.get(number % events.size()).value(), KEYS);
        Map<String, String> forever = Map.of("retention.ms", "-1");
        Map<AgeingStream, Map<String, String>> settings = Map.of(
                archive, forever,
                small, forever,
                timers, forever,
                repartition, forever,
                busy, Map.of("retention.ms", "1000"),
                table, Map.of("cleanup.policy", "compact", "segment.ms", "2000"));
        admin = Admin.create(Map.of("bootstrap.servers", address));
        admin.createTopics(settings.entrySet().stream()
                        .map(topic -> new NewTopic(topic.getKey().topic, 1, (short) replicas).configs(topic.getValue()))
                        .toList())
                .all()
                .get();
        plain = producer("none");
        compressing = producer("zstd");
    }

    private KafkaProducer<byte[], byte[]> producer(String compression) {
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", address));
        settings.putAll(Map.of("compression.type", compression, "batch.size", 131_072));
        settings.putAll(Map.of("linger.ms", compression.equals("none") ? 5 : 100, "max.block.ms", 30_000));
        settings.putAll(Map.of("request.timeout.ms", 20_000, "delivery.timeout.ms", 30_000));
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Returns the 99th percentile of these sends in milliseconds, from when each was due. */
    public double sendToArchive(long bytes) {
        return send(bytes, 1, 1, () -> false);
    }

    /** Like {@link #sendToArchive}, to the busy topic. */
    public double sendToBusyTopic(long bytes) {
        return send(bytes, 1, Integer.MAX_VALUE, () -> false);
    }

    /**
     * Sends at a quarter of the rate, half of it to the archive, until a send is rejected or the server has stopped.
     *
     * @return the bytes of the archive, the small topic and the timers
     */
    public long fill(long diskBytes, BooleanSupplier hasStopped) {
        long before = rejectedCount();
        double _ = send(2 * diskBytes, 0.25, 2, () -> rejectedCount() > before || hasStopped.getAsBoolean());
        return archive.bytes() + small.bytes() + timers.bytes();
    }

    private double send(long bytes, double pace, int perArchived, BooleanSupplier isOver) {
        Histogram micros = new SynchronizedHistogram(3);
        long count = bytes / LARGE_BYTES;
        double intervalNs = 1e9 * LARGE_BYTES / (pace * bytesPerSecond);
        long startNs = System.nanoTime();
        long endNs = startNs + (long) (count * intervalNs);
        for (long i = 1; i <= count; i++) {
            long dueNs = startNs + (long) (i * intervalNs);
            if (dueNs > System.nanoTime()) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1) + dueNs - System.nanoTime());
            }
            send(
                    i % perArchived == 0 ? archive : busy,
                    0,
                    () -> micros.recordValue(Math.max(0, System.nanoTime() - dueNs) / 1_000));
            sendOthers(i, endNs);
            if (i % PER_SMALL == 0 && isOver.getAsBoolean()) {
                return Double.NaN;
            }
        }
        plain.flush();
        compressing.flush();
        return micros.getValueAtPercentile(99) / 1e3;
    }

    private void sendOthers(long number, long endNs) {
        if (number % PER_UPDATE == 0) {
            send(table, 0, () -> {});
        }
        if (number % PER_SMALL == 0) {
            send(small, 0, () -> {});
        }
        if (number % PER_REPARTITIONED == 0) {
            send(repartition, 0, () -> {});
        }
        if (number % PER_DELETION == 0) {
            var highWatermark = RecordsToDelete.beforeOffset(-1);
            var _ = admin.deleteRecords(Map.of(new TopicPartition(repartition.topic, 0), highWatermark))
                    .all()
                    .whenComplete((done, failure) -> failedCount.addAndGet(failure == null ? 0 : 1));
        }
        if (number % PER_TIMER == 0) {
            long delayMs = 1_000 + random.nextLong(Math.max(1, (endNs - System.nanoTime()) / 1_000_000));
            timersDueNs = Math.max(endNs, System.nanoTime());
            send(timers, delayMs, () -> {});
        }
    }

    /** Kafka has no timers, and delivers such a record at once. */
    private void send(AgeingStream stream, long delayMs, Runnable onAcknowledged) {
        int number = stream.nextNumber();
        ProducerRecord<byte[], byte[]> record = stream.record(number);
        if (delayMs > 0) {
            record.headers().add("tern-delay-ms", Long.toString(delayMs).getBytes(UTF_8));
        }
        var _ = (stream.equals(table) ? compressing : plain).send(record, (metadata, failure) -> {
            if (failure == null) {
                stream.onAcknowledged(number);
                onAcknowledged.run();
            } else {
                failedCount.incrementAndGet();
            }
        });
    }

    /** Counts the failures and the retries, since the client retries what a full disk has rejected. */
    public long rejectedCount() {
        return failedCount.get() + metric("record-retry-total");
    }

    /** Returns the size of the producers' requests. */
    public long sentBytes() {
        return metric("outgoing-byte-total");
    }

    private long metric(String name) {
        return Stream.of(plain, compressing)
                .flatMap(producer -> producer.metrics().entrySet().stream())
                .filter(metric -> metric.getKey().name().equals(name)
                        && metric.getKey().group().equals("producer-metrics"))
                .mapToLong(metric -> ((Number) metric.getValue().metricValue()).longValue())
                .sum();
    }

    /** Waits until all timers have been due for some seconds. */
    public void awaitTimers() throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(timersDueNs + TimeUnit.SECONDS.toNanos(4) - System.nanoTime());
    }

    public long smallTopicBytes() {
        return small.bytes();
    }

    public int countLostOfSmallTopic() {
        return small.countLost(address);
    }

    public int countLostOfOtherTopics() {
        return Stream.of(archive, table, timers)
                .mapToInt(stream -> stream.countLost(address))
                .sum();
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        plain.close(Duration.ZERO);
        compressing.close(Duration.ZERO);
    }
}
