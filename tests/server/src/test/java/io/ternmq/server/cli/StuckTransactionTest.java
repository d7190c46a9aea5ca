package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.http.api.AlertResource;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StuckTransactionTest {
    private static final String ID = "pay/it's \"1\"";
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir
    private Path folder;

    @Test
    void anOperatorFindsAndAbortsIt() throws Exception {
        var aheadMs = new AtomicLong();
        try (var server = ServerFixture.start(
                        folder,
                        () -> System.currentTimeMillis() + aheadMs.get(),
                        "server.shards=2",
                        "broker.port=" + NodePorts.find(1).get(0),
                        "grpc.enabled=false",
                        "mqtt.enabled=false");
                var producer = new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                "127.0.0.1:" + server.server().kafkaPort(),
                                "transactional.id",
                                ID,
                                "transaction.timeout.ms",
                                "3600000"),
                        new StringSerializer(),
                        new StringSerializer())) {
            var tern = new ServerCommands(server.address());
            var api = new HttpApi(server.server().httpPorts().get(0), "");
            api.text("PUT", "topics/shop.orders", "{\"totalPartitions\": 2}");
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("shop.orders", 0, null, "open")).get();
            producer.send(new ProducerRecord<>("shop.orders", 1, null, "open")).get();
            aheadMs.set(Duration.ofMinutes(20).toMillis());

            JsonNode open = api.get("kafka-transactions?topic=shop.orders").at("/items/0");
            String producerId = open.get("producerId").textValue();
            assertThat(open.get("ageSeconds").asLong()).isBetween(1_200L, 1_800L);
            assertThat(api.get("kafka-transactions?topic=other").get("items")).isEmpty();
            assertThat(api.text("GET", "/metrics", ""))
                    .contains(
                            "topic=\"shop.orders\",partition=\"1\",transactional_id=\"pay/it's \\\"1\\\"\",producer_id=\""
                                    + producerId);
            tern.succeed("transaction list shop.orders");
            assertThat(tern.out()).contains(ID, producerId, "ongoing", "shop.orders-0, shop.orders-1");
            var _ = tern.alone("doctor", "--timeout", "30s", "--connect", server.address()); // also judges this machine
            assertThat(tern.out())
                    .contains(
                            "warn  transaction  " + ID + " of producer " + producerId,
                            "holds back shop.orders-0, shop.orders-1",
                            "tern transaction abort --number 1 'pay/it'\\''s \"1\"'");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(api.text("GET", "alerts", ""))
                            .contains(
                                    "stuck-transaction",
                                    producerId,
                                    "min and holds back shop.orders-0, shop.orders-1"));

            tern.fail("transaction abort --number 1 unknown");
            assertThat(tern.err()).contains("transactional id: 'unknown'");
            tern.succeed("transaction abort --number 1", ID);

            await().atMost(PATIENCE)
                    .until(() -> api.get("kafka-transactions").get("items").isEmpty());
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
            await().atMost(PATIENCE)
                    .until(() -> !api.text("GET", "/metrics", "").contains(producerId));
        }
    }

    @Test
    void aReadingAsksTheLeaderOnlyForReleasedMetrics() throws Exception {
        List<String> released = Files.readAllLines(Path.of("src/test/resources/released/wire.txt"));
        assertThat(AlertResource.SAMPLED_METRICS)
                .isNotEmpty()
                .allMatch(metric -> released.contains("constant AlertMetric." + metric.name()));
    }
}
