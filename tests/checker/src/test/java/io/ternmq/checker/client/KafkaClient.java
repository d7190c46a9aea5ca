package io.ternmq.checker.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kafka's Java client, with timeouts short enough for the limit on recovery. Ordered groups use the protocol of KIP-848
 * and the others the classic one. Fetches are so small that their size limit cuts nearly all of them.
 */
public final class KafkaClient implements Client {

    public static final Duration SHARE_LEASE = Duration.ofSeconds(10);

    /** A system property with this name becomes the setting, whose default is five minutes. */
    public static final String REBOOTSTRAP_MS = "metadata.recovery.rebootstrap.trigger.ms";

    private static final int PORT = 10_906;

    /** The partitions of an extended topic, by their numbers for Kafka. */
    private static final List<Place> EXTENDED = List.of(
            new Place(0, 0),
            new Place(0, 1),
            new Place(1, 0),
            new Place(2, 0),
            new Place(1, 1),
            new Place(2, 1),
            new Place(0, 2),
            new Place(1, 2),
            new Place(2, 2));

    private record Place(int shard, int number) {}

    private final boolean extendsTopics;
    private final Map<String, Object> common;
    private final KafkaProducer<String, String> producer;
    private final Map<Codec, KafkaProducer<String, String>> batchProducers = new ConcurrentHashMap<>();
    private final KafkaConsumer<String, String> inspector;

    /** @param codec for single sends */
    public KafkaClient(List<String> hosts, Optional<Login> login, Codec codec, boolean extendsTopics) {
        this.extendsTopics = extendsTopics;
        common = new HashMap<>(Map.of(
                "bootstrap.servers",
                addresses(hosts),
                "request.timeout.ms",
                5_000,
                "metadata.max.age.ms",
                10_000,
                "socket.connection.setup.timeout.ms",
                2_000,
                "socket.connection.setup.timeout.max.ms",
                2_000));
        Optional.ofNullable(System.getProperty(REBOOTSTRAP_MS)).ifPresent(ms -> common.put(REBOOTSTRAP_MS, ms));
        login.ifPresent(who -> common.putAll(Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username='" + who.user()
                        + "' password='" + who.secret() + "';")));
        producer = producer(codec, Map.of());
        inspector = consumer(Map.of("default.api.timeout.ms", 5_000));
    }

    static String addresses(List<String> hosts) {
        return hosts.stream().map(host -> host + ":" + PORT).collect(Collectors.joining(","));
    }

    /** Returns the settings of all its connections, and the given ones. */
    public Map<String, Object> settings(Map<String, Object> more) {
        Map<String, Object> all = new HashMap<>(common);
        all.putAll(more);
        return all;
    }

    KafkaProducer<String, String> producer(Codec codec, Map<String, Object> more) {
        Map<String, Object> all = settings(more);
        all.putAll(Map.of("delivery.timeout.ms", 20_000, "max.block.ms", 10_000, "compression.type", codec.setting()));
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(Map<String, Object> more) {
        return new KafkaConsumer<>(settings(more), new StringDeserializer(), new StringDeserializer());
    }

    @Override
    public Set<Field> fields() {
        return EnumSet.of(
                Field.ID, Field.KEY, Field.TAG, Field.REGION, Field.NOTE, Field.BINARY, Field.TOMBSTONE, Field.CODEC);
    }

    @Override
    public Set<Feature> features() {
        return EnumSet.of(Feature.BATCHES, Feature.MESSAGE_IDS, Feature.IDEMPOTENCE);
    }

    /** The client reports only the last of its attempts. */
    @Override
    public Outcome outcomeOf(Throwable failure) {
        return Outcome.UNKNOWN;
    }

    @Override
    public Receipt send(Outgoing message) throws Exception {
        return receipt(message, producer.send(recordOf(message)).get());
    }

    /** Sends each partition's messages as a record batch, with the codec that the first message names. */
    @Override
    public List<Receipt> sendBatch(List<Outgoing> messages) throws Exception {
        KafkaProducer<String, String> batching = batchProducers.computeIfAbsent(
                messages.get(0).get(Field.CODEC).map(Codec::valueOf).orElse(Codec.NONE),
                codec -> producer(codec, Map.of("linger.ms", 2_000, "batch.size", 64 * 1_024)));
        // Without metadata, each send would wait for its own timeout.
        var _ = batching.partitionsFor(messages.get(0).topic());
        List<Future<RecordMetadata>> sends = messages.stream()
                .map(message -> batching.send(recordOf(message)))
                .toList();
        batching.flush();
        List<Receipt> receipts = new ArrayList<>();
        for (int i = 0; i < sends.size(); i++) {
            receipts.add(receipt(messages.get(i), sends.get(i).get()));
        }
        return receipts;
    }

    private static ProducerRecord<String, String> recordOf(Outgoing message) {
        String body = message.get(Field.TOMBSTONE).isPresent() ? null : message.body();
        var record =
                new ProducerRecord<>(message.topic(), message.get(Field.KEY).orElse(null), body);
        message.get(Field.ID).ifPresent(id -> record.headers().add("tern-id", id.getBytes(UTF_8)));
        message.get(Field.TAG).ifPresent(tag -> record.headers().add("tern-tag", tag.getBytes(UTF_8)));
        message.properties().forEach((name, value) -> record.headers().add(name, value.getBytes(UTF_8)));
        message.get(Field.BINARY)
                .ifPresent(hex -> record.headers()
                        .add(Field.BINARY.property(), HexFormat.of().parseHex(hex)));
        if (!message.delay().isZero()) {
            record.headers()
                    .add(
                            "tern-delay-ms",
                            Long.toString(message.delay().toMillis()).getBytes(UTF_8));
        }
        return record;
    }

    private Receipt receipt(Outgoing message, RecordMetadata stored) {
        return message.get(Field.ID).isEmpty() && message.delay().isZero()
                ? new Receipt(name(stored.topic(), stored.partition()), stored.offset(), "")
                : Receipt.EMPTY;
    }

    /** Returns the name by which the Java API knows the partition. */
    String name(String topic, int partition) {
        int count = producer.partitionsFor(topic).size();
        int shards = count / JavaClient.PARTITIONS;
        // The metadata may be older than the partition. Two shards have the uneven total without an extension.
        boolean isExtended =
                count == EXTENDED.size() || partition >= count || (extendsTopics && count == AdminClient.UNEVEN_TOTAL);
        Place place = isExtended ? EXTENDED.get(partition) : new Place(partition % shards, partition / shards);
        return "broker-a" + (place.shard == 0 ? "" : "-shard-" + place.shard) + "/" + place.number;
    }

    Map<String, TopicPartition> partitions(String topic) {
        return producer.partitionsFor(topic).stream()
                .collect(Collectors.toMap(
                        info -> name(topic, info.partition()), info -> new TopicPartition(topic, info.partition())));
    }

    /** Returns the end of a random partition, as a receipt. Call it on one thread only. */
    public Receipt endOffset(String topic, Random random) {
        var partition = new TopicPartition(
                topic, random.nextInt(producer.partitionsFor(topic).size()));
        return new Receipt(
                name(topic, partition.partition()),
                inspector.endOffsets(List.of(partition)).get(partition),
                "");
    }

    @Override
    public void subscribe(Subscriber subscriber) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "group.id", subscriber.group(),
                "auto.offset.reset", "earliest",
                "auto.commit.interval.ms", 1_000,
                "max.poll.interval.ms", 15_000,
                "max.partition.fetch.bytes", 1_000));
        settings.putAll(
                subscriber.isOrdered() ? Map.of("group.protocol", "consumer") : Map.of("session.timeout.ms", 10_000));
        KafkaConsumer<String, String> consumer = consumer(settings);
        consumer.subscribe(List.of(subscriber.topic()));
        Loop.forever(subscriber.group(), () -> {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
                var _ = subscriber.handle(
                        new Subscriber.Delivery(record.value(), fieldsOf(record), "", -1, Time.nowMicros()));
            }
        });
    }

    /** Reads the topic's committed records from its start, without a group, and reports their offsets. */
    public void followCommitted(Subscriber subscriber) {
        List<TopicPartition> partitions = producer.partitionsFor(subscriber.topic()).stream()
                .map(info -> new TopicPartition(info.topic(), info.partition()))
                .toList();
        Map<Integer, String> names = partitions.stream()
                .collect(Collectors.toMap(TopicPartition::partition, each -> name(each.topic(), each.partition())));
        KafkaConsumer<String, String> consumer = consumer(Map.of(
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest",
                "max.partition.fetch.bytes",
                4_000));
        consumer.assign(partitions);
        Loop.forever(subscriber.group(), () -> {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
                var _ = subscriber.handle(new Subscriber.Delivery(
                        record.value(),
                        fieldsOf(record),
                        names.get(record.partition()),
                        record.offset(),
                        Time.nowMicros()));
            }
        });
    }

    /** Starts a member of a share group, which accepts or releases each record. */
    public void share(Subscriber subscriber) {
        var consumer = new KafkaShareConsumer<>(
                settings(Map.of("group.id", subscriber.group(), "share.acknowledgement.mode", "explicit")),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.subscribe(List.of(subscriber.topic()));
        Loop.forever(subscriber.group(), () -> {
            long requestedMicros = Time.nowMicros();
            Subscriber.Delivery accepted = null;
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
                // The next poll fails unless every record was acknowledged, so nothing may leave this loop.
                String partition = Loop.untilResult("partitions", () -> name(record.topic(), record.partition()));
                var delivery = new Subscriber.Delivery(
                        record.value(), fieldsOf(record), partition, record.offset(), requestedMicros);
                boolean isOk = subscriber.handle(delivery) == Outcome.OK;
                consumer.acknowledge(record, isOk ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
                accepted = isOk ? delivery : accepted;
            }
            if (accepted != null) {
                subscriber.acknowledge(accepted, () -> commit(consumer));
            }
        });
    }

    private static void commit(KafkaShareConsumer<String, String> consumer) {
        for (Optional<KafkaException> failure :
                consumer.commitSync(Duration.ofSeconds(5)).values()) {
            if (failure.isPresent()) {
                throw failure.get();
            }
        }
    }

    private static Map<Field, String> fieldsOf(ConsumerRecord<String, String> record) {
        return new ReceivedFields(name -> new String(header(record, name), UTF_8))
                .with(Field.KEY, record.key())
                .with(Field.SENT_AT, record.timestamp())
                .with(Field.BINARY, HexFormat.of().formatHex(header(record, Field.BINARY.property())))
                .build();
    }

    private static byte[] header(ConsumerRecord<String, String> record, String name) {
        Header header = record.headers().lastHeader(name);
        return header == null ? new byte[0] : header.value();
    }
}
