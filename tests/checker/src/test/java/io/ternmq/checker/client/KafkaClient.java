package io.ternmq.checker.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Time;
import io.ternmq.node.messaging.Outgoing;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kafka's Java client, with timeouts short enough for the limit on recovery. Ordered groups use the protocol of KIP-848
 * and the others the classic one. Fetches are so small that their size limit cuts nearly all of them.
 */
public final class KafkaClient implements Client {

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

    private final Map<String, Object> common;
    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> inspector;

    public KafkaClient(List<String> hosts) {
        common = Map.of(
                "bootstrap.servers",
                        hosts.stream().map(host -> host + ":" + PORT).collect(Collectors.joining(",")),
                "request.timeout.ms", 5_000,
                "metadata.max.age.ms", 10_000,
                "socket.connection.setup.timeout.ms", 2_000,
                "socket.connection.setup.timeout.max.ms", 2_000);
        producer = new KafkaProducer<>(
                settings(Map.of("delivery.timeout.ms", 20_000, "max.block.ms", 10_000)),
                new StringSerializer(),
                new StringSerializer());
        inspector = consumer(Map.of("default.api.timeout.ms", 5_000));
    }

    private Map<String, Object> settings(Map<String, Object> more) {
        Map<String, Object> all = new HashMap<>(common);
        all.putAll(more);
        return all;
    }

    private KafkaConsumer<String, String> consumer(Map<String, Object> more) {
        return new KafkaConsumer<>(settings(more), new StringDeserializer(), new StringDeserializer());
    }

    @Override
    public Set<Feature> features() {
        return EnumSet.of(Feature.MESSAGE_IDS, Feature.IDEMPOTENCE);
    }

    /** The client reports only the last of its attempts. */
    @Override
    public Outcome outcomeOf(Throwable failure) {
        return Outcome.UNKNOWN;
    }

    @Override
    public Receipt send(Outgoing message) throws Exception {
        String key = message.orderingKey().isEmpty() ? null : message.orderingKey();
        var record = new ProducerRecord<>(message.topic(), key, message.body());
        if (message.id() != null) {
            record.headers().add("tern-id", message.id().getBytes(UTF_8));
        }
        if (!message.delay().isZero()) {
            record.headers()
                    .add(
                            "tern-delay-ms",
                            Long.toString(message.delay().toMillis()).getBytes(UTF_8));
        }
        RecordMetadata stored = producer.send(record).get();
        return message.id() == null && message.delay().isZero()
                ? new Receipt(name(stored.topic(), stored.partition()), stored.offset(), "")
                : Receipt.EMPTY;
    }

    /** Returns the name by which the Java API knows the partition. */
    private String name(String topic, int partition) {
        int count = producer.partitionsFor(topic).size();
        int shards = count / JavaClient.PARTITIONS;
        // The metadata may be older than the partition.
        boolean isExtended = count == EXTENDED.size() || partition >= count;
        Place place = isExtended ? EXTENDED.get(partition) : new Place(partition % shards, partition / shards);
        return "broker-a" + (place.shard == 0 ? "" : "-shard-" + place.shard) + "/" + place.number;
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
                Outcome unused = subscriber.handle(new Subscriber.Delivery(record.value(), "", -1, Time.nowMicros()));
            }
        });
    }
}
