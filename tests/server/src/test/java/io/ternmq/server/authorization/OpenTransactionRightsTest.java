package io.ternmq.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.server.HttpApi;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenTransactionRightsTest {
    private static final String LIST = "kafka-transactions";
    private static final String ABORT = LIST + "/abort?transactionalId=shop-1&number=";
    private static final String ORDERS = "{'kind': 'topic', 'pattern': 'orders', 'rights': ['send']}";
    private static final String IDS = "{'kind': 'transaction', 'pattern': 'shop-*', 'rights': ['send']}";

    @Test
    void usersSeeWhatTheyHaveRightsToAndAbortOnlyTheirOwn(@TempDir Path folder) throws Exception {
        try (var server = new SecuredServer(folder);
                var producer = producer(server)) {
            server.admin("PUT", "/topics/orders", "");
            server.admin("PUT", "/topics/salaries", "");
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "open")).get();
            producer.send(new ProducerRecord<>("salaries", "open")).get();
            HttpApi shop = user(server, "shop", "{'grants': [" + ORDERS + ", " + IDS + "]}");
            HttpApi other = user(server, "other", "{'grants': [" + ORDERS + "]}");
            HttpApi reader = user(server, "rita", "{'role': 'reader'}");
            HttpApi operator = user(server, "otto", "{'role': 'operator'}");

            assertThat(reader.get(LIST).findValuesAsText("topic")).containsExactly("orders", "salaries");
            assertThat(shop.get(LIST).findValuesAsText("topic")).containsExactly("orders");
            assertThat(other.get(LIST).get("items")).isEmpty();
            assertThat(shop.send("GET", LIST + "?topic=salaries", "").statusCode())
                    .isEqualTo(403);
            assertThat(other.send("POST", ABORT + 1, "").statusCode()).isEqualTo(403);
            assertThat(reader.send("POST", ABORT + 1, "").statusCode()).isEqualTo(403);
            assertThat(operator.send("POST", ABORT + 0, "").body()).contains("0 (expected: the latest, 1)");
            assertThat(shop.send("POST", ABORT + 0, "").body()).contains("0 (expected: the latest, 1)");
            assertThat(reader.get(LIST).findValuesAsText("state")).containsExactly("ongoing");

            operator.text("POST", ABORT + 1, "");

            assertThat(reader.get(LIST).findValuesAsText("state")).doesNotContain("ongoing");
            assertThat(server.admin("GET", "/audit", "").get("items"))
                    .anySatisfy(entry ->
                            assertThat(entry.toString()).contains("transaction abort", "shop-1", "otto", "done"));
        }
    }

    private static HttpApi user(SecuredServer server, String name, String rights) {
        server.admin("PUT", "/users/" + name, rights);
        JsonNode created = server.admin("POST", "/tokens", "{'user': '" + name + "'}");
        return new HttpApi(
                server.userHttp,
                server.fixture.server().httpPorts().get(0),
                created.get("token").asText());
    }

    private static KafkaProducer<String, String> producer(SecuredServer server) {
        String login =
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(server.admin.accessKey(), server.admin.secretKey());
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + server.fixture.server().kafkaPort(),
                        "transactional.id",
                        "shop-1",
                        "transaction.timeout.ms",
                        "3600000",
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        login),
                new StringSerializer(),
                new StringSerializer());
    }
}
