package io.ternmq.compatibility;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Uses only what kafka-clients has had since 2.8, so that it runs with each version. */
final class JavaClientProgram {
    private JavaClientProgram() {}

    /** Takes the address, the user, its secret and the topic. Without a user, it does not log in. */
    public static void main(String[] arguments) throws Exception {
        String topic = arguments[3];
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers",
                arguments[0],
                "security.protocol",
                arguments[1].isEmpty() ? "PLAINTEXT" : "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(arguments[1], arguments[2]),
                "enable.idempotence",
                "true",
                "group.id",
                topic,
                "auto.offset.reset",
                "earliest"));
        System.out.println("version "
                + KafkaProducer.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .getPath()
                        .replaceAll(".*-|\\.jar", ""));
        try (Admin admin = Admin.create(settings)) {
            admin.createTopics(List.of(new NewTopic(topic, 3, (short) 1))).all().get();
            List<String> codecs = List.of("none", "gzip", "snappy", "lz4", "zstd");
            for (String codec : codecs) {
                settings.put("compression.type", codec);
                try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                    var record = new ProducerRecord<>(topic, "k", codec);
                    record.headers().add("h", new byte[] {-1});
                    producer.send(record).get();
                }
            }
            consume(settings, topic, codecs.size());
            System.out.println("committed "
                    + admin.listConsumerGroupOffsets(topic).partitionsToOffsetAndMetadata().get().values().stream()
                            .mapToLong(OffsetAndMetadata::offset)
                            .sum());
            admin.deleteConsumerGroups(List.of(topic)).all().get();
            admin.deleteTopics(List.of(topic)).all().get();
        }
    }

    private static void consume(Map<String, Object> settings, String topic, int count) {
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            for (int seen = 0; seen < count; ) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
                    System.out.println(record.offset() + " " + record.key() + " " + record.value() + " h="
                            + record.headers().lastHeader("h").value()[0]);
                    seen++;
                }
            }
            consumer.commitSync();
        }
    }
}
