package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.StateCommands;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedSubscriptionTest {
    private static final String FILTER = "$share/workers/jobs/#";

    @Test
    void aGroupWithoutMembersMissesNothingInAddedPartitions(@TempDir Path folder) throws Exception {
        try (var server = new MqttFixture(folder);
                var client = TestClient.connect(server.uri(), "worker")) {
            setPartitions(server, 1);
            client.publish("jobs/before", "not wanted", 1);
            client.client.subscribe(FILTER, 1);
            client.client.unsubscribe(FILTER);

            setPartitions(server, 4);
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                client.publish("jobs/" + i, "x", 1);
                expected.add("jobs/" + i + "=x");
            }
            client.client.subscribe(FILTER, 1);

            assertThat(client.awaitReceived(expected.size())).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    private static void setPartitions(MqttFixture server, int count) {
        server.<Topic>commit(outcome -> StateCommands.putTopic(TopicConfig.of("jobs", count), outcome));
    }
}
