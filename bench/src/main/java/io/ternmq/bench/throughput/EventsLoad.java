package io.ternmq.bench.throughput;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.collections.IntArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Sends {@link OrderEvents} with Kafka's client and reads them. A first round warms up client and server. Prints one
 * JSON line with the second round's rates and costs per event, unless an event was lost, changed or reordered.
 * <pre>
 *   --address ADDRESS   --pids PID,…   --messages 2000000   --compression zstd   --single (one record in each batch)
 * </pre>
 */
public final class EventsLoad {
    private static final String SERVERS = "bootstrap.servers";
    private static final int PARTITIONS = 6;

    private final PrintStream out;
    private final String address;
    private final ProcessGroup server;
    private final int count;
    private final Map<String, Object> producerSettings;

    public EventsLoad(Options options, PrintStream out) {
        this.out = out;
        address = options.text("address", "127.0.0.1:9092");
        server = ProcessGroup.parse(options.text("pids", ""));
        count = options.count("messages", 2_000_000);
        boolean isSingle = options.flag("single");
        producerSettings = Map.ofEntries(
                Map.entry(SERVERS, address),
                Map.entry("compression.type", options.text("compression", "zstd")),
                Map.entry("linger.ms", isSingle ? 0 : 20),
                Map.entry("batch.size", isSingle ? 0 : 65_536),
                // Each waiting batch holds a compressor's buffers, which buffer.memory does not count.
                Map.entry("buffer.memory", isSingle ? 256 * 1024L : 32 * 1024 * 1024L));
        options.rejectUnknown();
    }

    public int run() throws InterruptedException, ExecutionException {
        JsonLine unused = round();
        out.println(round());
        out.flush();
        return 0;
    }

    private JsonLine round() throws InterruptedException, ExecutionException {
        String topic = "events-" + UUID.randomUUID();
        List<TopicPartition> partitions = create(topic);
        var events = new OrderEvents(topic, count);
        var line = new JsonLine();
        long diskBytes = server.writtenBytes();
        List<IntArrayList> sent = send(events, line);
        try (var consumer = consumer(partitions)) {
            measure(line, "read", () -> read(consumer, event -> {}));
            line.put("consumer_bytes", receivedBytes(consumer) / count);
        }
        line.put("disk_bytes", (double) (server.writtenBytes() - diskBytes) / count)
                .put("rss_mib", server.residentMib())
                .put("anon_mib", server.anonymousMib());
        verify(partitions, events, sent);
        return line;
    }

    private List<TopicPartition> create(String topic) throws InterruptedException, ExecutionException {
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
        try (Admin admin = Admin.create(Map.of(SERVERS, address));
                var consumer = consumer(partitions)) {
            admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1)))
                    .all()
                    .get();
            // Waits until the partitions have leaders.
            var unused = consumer.endOffsets(partitions);
        }
        return partitions;
    }

    /** Returns the numbers of the events in each partition, in the order in which they were sent. */
    private List<IntArrayList> send(OrderEvents events, JsonLine line) throws ExecutionException {
        int[] partitionOf = new int[count];
        var failure = new AtomicReference<@Nullable Exception>();
        try (var producer =
                new KafkaProducer<>(producerSettings, new ByteArraySerializer(), new ByteArraySerializer())) {
            measure(line, "send", () -> {
                for (int i = 0; i < count && failure.get() == null; i++) {
                    int number = i;
                    var unused = producer.send(events.get(i), (stored, failed) -> {
                        partitionOf[number] = stored.partition();
                        if (failed != null) {
                            failure.set(failed);
                        }
                    });
                }
                producer.flush();
            });
        }
        if (failure.get() != null) {
            throw new ExecutionException("a send failed", failure.get());
        }
        List<IntArrayList> sent =
                Stream.generate(IntArrayList::new).limit(PARTITIONS).toList();
        for (int i = 0; i < count; i++) {
            sent.get(partitionOf[i]).addInt(i);
        }
        return sent;
    }

    /** Reads everything again, because comparing during the measurement would make the client the bottleneck. */
    private void verify(List<TopicPartition> partitions, OrderEvents events, List<IntArrayList> sent) {
        int[] next = new int[PARTITIONS];
        try (var consumer = consumer(partitions)) {
            read(consumer, event -> {
                IntArrayList numbers = sent.get(event.partition());
                int offset = next[event.partition()]++;
                if (event.offset() != offset
                        || offset >= numbers.size()
                        || !events.matches(numbers.getInt(offset), event)) {
                    throw new IllegalStateException("not the event that was sent to offset " + offset + ": " + event);
                }
            });
            long stored = consumer.endOffsets(partitions).values().stream()
                    .mapToLong(end -> end)
                    .sum();
            if (stored != count) {
                throw new IllegalStateException("stored events: " + stored + " (expected: " + count + ")");
            }
        }
    }

    private KafkaConsumer<byte[], byte[]> consumer(List<TopicPartition> partitions) {
        // By default, a fetch of partitions that were read to their end would hold up the others for 500 ms.
        var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(SERVERS, address, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 10),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.assign(partitions);
        return consumer;
    }

    private void read(KafkaConsumer<byte[], byte[]> consumer, Consumer<ConsumerRecord<byte[], byte[]>> action) {
        for (int left = count; left > 0; ) {
            ConsumerRecords<byte[], byte[]> events = consumer.poll(Duration.ofSeconds(ThroughputClient.TIMEOUT_S));
            if (events.isEmpty()) {
                throw new IllegalStateException(left + " of " + count + " events are missing");
            }
            events.forEach(action);
            left -= events.count();
        }
    }

    private static double receivedBytes(KafkaConsumer<?, ?> consumer) {
        return consumer.metrics().values().stream()
                .filter(metric -> metric.metricName().group().equals("consumer-metrics"))
                .filter(metric -> metric.metricName().name().equals("incoming-byte-total"))
                .mapToDouble(metric -> (Double) metric.metricValue())
                .findAny()
                .orElseThrow();
    }

    private void measure(JsonLine line, String name, Runnable step) {
        double cpuSeconds = server.cpuSeconds();
        long startNs = System.nanoTime();
        step.run();
        line.put(name + "_s", count * 1e9 / (double) (System.nanoTime() - startNs))
                .put(name + "_server_us", (server.cpuSeconds() - cpuSeconds) * 1e6 / count);
    }
}
