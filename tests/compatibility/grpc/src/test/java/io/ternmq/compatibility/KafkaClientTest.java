package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** Kafka's client in the quick build. The module {@code tests/compatibility/kafka} has the other scenarios. */
class KafkaClientTest {

    @Test
    void aGroupConsumesAndCommitsAProducedRecord() throws Exception {
        try (ServerProcess server = ServerProcess.start(Map.of())) {
            Map<String, Object> settings = Map.of(
                    "bootstrap.servers", server.kafkaAddress(), "group.id", "billing", "auto.offset.reset", "earliest");
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("orders", "42", "two books")).get();
            }

            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of("orders"));
                assertThat(consumer.poll(Duration.ofMinutes(2)))
                        .extracting(record -> record.key() + ": " + record.value())
                        .containsExactly("42: two books");
                consumer.commitSync();

                var partition = new TopicPartition("orders", 0);
                assertThat(consumer.committed(Set.of(partition)).get(partition).offset())
                        .isEqualTo(1);
            }
        }
    }
}
