package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.Admin;
import io.ternmq.TernMQ;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group's lag includes the shards that none of its consumers has polled. */
class ShardedLagTest {

    private static final String FIRST = "broker-a";
    private static final String SECOND = "broker-a-shard-1";
    private static final int BACKLOG = 3;

    @TempDir
    private static Path folder;

    private static ServerFixture server;
    private static HttpApi api;

    @BeforeAll
    static void extendAConsumedTopicOntoANewShard() throws Exception {
        int port = NodePorts.find(1).get(0);
        server = ServerFixture.start(
                folder, "broker.port=" + port, "grpc.enabled=false", "mqtt.enabled=false", "http.port=" + (port - 3));
        api = new HttpApi(port - 3, "");
        api.text("PUT", "topics/orders", "{\"partitions\": 1}");
        api.text("POST", "topics/orders/messages", "{\"body\": \"m\"}");
        take("billing", "topic=orders");
        api.text("PUT", "cluster/shards", "{\"count\": 2}");
        api.text("PUT", "topics/orders", "{\"partitions\": 2}");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void theLagIncludesAShardThatTheTopicWasExtendedOnto() throws Exception {
        api.text("PUT", "groups/idle", "{}");
        for (int i = 0; i < BACKLOG; i++) {
            send("orders", SECOND);
        }

        assertLagEverywhere("billing", "orders");
        assertThat(api.get("groups/idle").get("topics")).isEmpty();
    }

    @Test
    void theLagIncludesAShardThatLacksTheAutoCreatedGroup() throws Exception {
        api.text("PUT", "topics/parcels", "{\"partitions\": 1}");
        send("parcels", SECOND);
        String group = "shipping";
        take(group, "topic=parcels&broker=" + SECOND);
        for (int i = 0; i < BACKLOG; i++) {
            send("parcels", FIRST);
        }

        assertLagEverywhere(group, "parcels");
        assertThat(api.get("alerts/reading").at("/lags/shipping/messages").asInt())
                .isEqualTo(BACKLOG);
        assertThat(api.send("GET", "groups/shipping/lanes?broker=" + FIRST, "").statusCode())
                .as("the first shard still lacks the group")
                .isEqualTo(404);

        api.text("DELETE", "groups/" + group, "");
        assertThat(api.send("GET", "groups/" + group, "").statusCode()).isEqualTo(404);
        assertThat(api.get("groups").findValuesAsText("name")).doesNotContain(group);
    }

    private static void assertLagEverywhere(String group, String topic) {
        try (TernMQ mq = PatientClient.open("tern://" + server.address())) {
            Admin admin = mq.admin();
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(api.get("groups/" + group).get("lagMessages").asInt())
                        .isEqualTo(BACKLOG);
                assertThat(api.get("groups").get("items"))
                        .filteredOn(item -> item.get("name").asText().equals(group))
                        .extracting(item -> item.get("lagMessages").asInt())
                        .containsExactly(BACKLOG);
                assertThat(admin.lags(topic).get(group).messages()).isEqualTo(BACKLOG);
                assertThat(admin.lag(group, topic).messages()).isEqualTo(BACKLOG);
                assertThat(lagInMetrics(group, topic)).isEqualTo(BACKLOG);
            });
        }
    }

    private static double lagInMetrics(String group, String topic) throws Exception {
        return api.text("GET", "/metrics", "")
                .lines()
                .filter(line -> line.startsWith("rocketmq_consumer_lag_messages{")
                        && line.contains("\"" + group + "\"")
                        && line.contains("\"" + topic + "\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private static void send(String topic, String broker) throws Exception {
        api.text("POST", "topics/" + topic + "/messages?broker=" + broker, "{\"body\": \"m\"}");
    }

    private static void take(String group, String query) throws Exception {
        JsonNode items = api.json("POST", "groups/" + group + "/take?wait=20s&" + query, "")
                .get("items");
        assertThat(items).hasSize(1);
        api.text("POST", "leases/" + items.get(0).get("lease").asText() + "/acknowledge", "");
    }
}
