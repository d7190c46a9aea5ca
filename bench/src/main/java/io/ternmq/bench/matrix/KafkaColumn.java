package io.ternmq.bench.matrix;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's client. Fair groups, retries and dead letters use its share consumer. */
final class KafkaColumn implements Column {
    private static final Set<Row> SHARED = EnumSet.of(Row.FAIR, Row.RETRIES, Row.DEAD_LETTERS);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int RECORDS_PER_TRANSACTION = 10;

    private final String address;
    private final boolean isPeer;
    private final Admin admin;
    private final KafkaProducer<String, byte[]> plain;
    private final KafkaProducer<String, byte[]> transactional;

    KafkaColumn(String address, boolean isPeer) {
        this.address = address;
        this.isPeer = isPeer;
        admin = Admin.create(settings(Map.of()));
        plain = producer(Map.of());
        transactional = producer(Map.of("transactional.id", "matrix"));
        transactional.initTransactions();
    }

    private Map<String, Object> settings(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", address);
        settings.put("retry.backoff.ms", 1); // or the pauses after a new topic would decide the result
        return settings;
    }

    private KafkaProducer<String, byte[]> producer(Map<String, Object> more) {
        return new KafkaProducer<>(settings(more), new StringSerializer(), new ByteArraySerializer());
    }

    @Override
    public Set<Row> rows() {
        Set<Row> rows = EnumSet.of(
                Row.PLAIN, Row.LARGE, Row.ORDERED, Row.TRANSACTIONAL, Row.COMPACTED, Row.RETRIES, Row.REPLAY);
        rows.addAll(isPeer ? Set.of() : Set.of(Row.DELAYED, Row.FAIR, Row.DEAD_LETTERS));
        return rows;
    }

    @Override
    public void create(Sample sample) throws Exception {
        var topic = new NewTopic(sample.topic(), JavaColumn.PARTITIONS, (short) 1)
                .configs(sample.row() == Row.COMPACTED ? Map.of("cleanup.policy", "compact") : Map.of());
        admin.createTopics(List.of(topic)).all().get();
        // An idempotent producer hangs if Kafka rejects its first batch for lack of a leader, and accepts the second.
        while (!hasLeaders(sample)) {
            Thread.sleep(5); // the broker learns of the topic in the background
        }
        if (SHARED.contains(sample.row())) {
            var group = new ConfigResource(ConfigResource.Type.GROUP, sample.topic());
            var earliest =
                    new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(group, List.of(earliest)))
                    .all()
                    .get();
        }
        var _ = (sample.row() == Row.TRANSACTIONAL ? transactional : plain).partitionsFor(sample.topic());
    }

    private boolean hasLeaders(Sample sample) throws InterruptedException {
        try {
            var ends = partitions(sample).stream().collect(Collectors.toMap(each -> each, each -> OffsetSpec.latest()));
            return !admin.listOffsets(ends).all().get().isEmpty();
        } catch (ExecutionException notYet) {
            return false;
        }
    }

    private static List<TopicPartition> partitions(Sample sample) {
        return IntStream.range(0, JavaColumn.PARTITIONS)
                .mapToObj(partition -> new TopicPartition(sample.topic(), partition))
                .toList();
    }

    @Override
    public void send(Sample sample) throws Exception {
        if (sample.row() == Row.TRANSACTIONAL) {
            for (int from = 0; from < sample.to(); from += RECORDS_PER_TRANSACTION) {
                transactional.beginTransaction();
                send(transactional, sample.part(from, Math.min(sample.to(), from + RECORDS_PER_TRANSACTION)));
                transactional.commitTransaction();
            }
        } else {
            send(plain, sample);
        }
    }

    private static void send(KafkaProducer<String, byte[]> producer, Sample sample) throws Exception {
        List<Future<?>> receipts = new ArrayList<>();
        for (int number = sample.from(); number < sample.to(); number++) {
            String key = sample.key(number);
            var record = new ProducerRecord<>(sample.topic(), key, sample.body(number));
            if (sample.delayMs() > 0) {
                record.headers()
                        .add("tern-delay-ms", Long.toString(sample.delayMs()).getBytes(UTF_8));
            } else if (sample.row() == Row.FAIR && key != null) {
                record.headers().add(Sample.TENANT, key.getBytes(UTF_8));
            }
            receipts.add(producer.send(record));
        }
        producer.flush();
        for (Future<?> receipt : receipts) {
            receipt.get();
        }
    }

    @Override
    public AutoCloseable consume(Sample sample, Deliveries deliveries) {
        if (SHARED.contains(sample.row())) {
            return consumeShared(sample, deliveries);
        }
        KafkaConsumer<byte[], byte[]> consumer = consumer(Map.of("group.id", sample.topic()));
        consumer.subscribe(List.of(sample.topic()));
        poll(consumer, deliveries);
        return () -> consumer.close(CloseOptions.timeout(Duration.ZERO));
    }

    private KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> more) {
        Map<String, Object> settings = settings(more);
        settings.putAll(Map.of("auto.offset.reset", "earliest", "isolation.level", "read_committed"));
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private static void poll(KafkaConsumer<byte[], byte[]> consumer, Deliveries deliveries) {
        while (!deliveries.isOver()) {
            consumer.poll(POLL).forEach(record -> deliveries.add(record.value()));
        }
    }

    private AutoCloseable consumeShared(Sample sample, Deliveries deliveries) {
        var consumer = new KafkaShareConsumer<>(
                settings(Map.of("group.id", sample.topic(), "share.acknowledgement.mode", "explicit")),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.subscribe(List.of(sample.topic()));
        AcknowledgeType failed = sample.row() == Row.RETRIES ? AcknowledgeType.RELEASE : AcknowledgeType.REJECT;
        while (!deliveries.isOver()) {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                consumer.acknowledge(record, deliveries.handle(record.value()) ? AcknowledgeType.ACCEPT : failed);
            }
        }
        consumer.commitAsync();
        return consumer;
    }

    @Override
    public void list(Listing listing, Sample sample, int number, Deliveries deliveries) {
        KafkaConsumer<byte[], byte[]> consumer = consumer(Map.of());
        consumer.assign(partitions(sample));
        poll(consumer, deliveries);
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
}
