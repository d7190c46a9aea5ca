package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.StateCommands;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedSubscriptionTest {
    private static final String FILTER = "$share/workers/jobs/#";
    private static final String GROUP = "workers|jobs|%23";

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

    @Test
    void aGroupWithoutMembersMissesNothingInATopicThatIsCreatedLater(@TempDir Path folder) throws Exception {
        try (var server = new MqttFixture(folder)) {
            try (var client = TestClient.connect(server.uri(), "worker")) {
                client.client.subscribe(FILTER, 1);
                client.client.unsubscribe(FILTER);
            }
            server.restart();
            assertThat(firstAfterJoining(server)).isEqualTo("jobs/1=before");

            server.restart(); // so that no request of the last member meets the new topic
            server.<Boolean>commit(outcome -> StateCommands.deleteTopic("jobs", outcome));
            assertThat(firstAfterJoining(server)).isEqualTo("jobs/1=before");
        }
    }

    @Test
    void aGroupThatAnOperatorCreatedOrDeletedStartsAtItsSubscription(@TempDir Path folder) throws Exception {
        try (var server = new MqttFixture(folder)) {
            server.<GroupConfig>commit(outcome -> StateCommands.putGroup(GroupConfig.of(GROUP), outcome));
            assertThat(firstAfterJoining(server)).isEqualTo("jobs/1=after");

            server.restart(); // so that no request of the last member creates the group again
            server.<Boolean>commit(outcome -> StateCommands.deleteGroup(GROUP, true, outcome));
            assertThat(server.rows("shared/")).isEmpty();
            server.<GroupConfig>commit(outcome -> StateCommands.putGroup(GroupConfig.of(GROUP), outcome));
            assertThat(firstAfterJoining(server)).isEqualTo("jobs/1=after");
        }
    }

    @Test
    void noMemberHoldsMoreOfABurstThanItsReceiveMaximum(@TempDir Path folder) throws Exception {
        MqttConnectionOptions oneByOne = TestClient.options(0);
        oneByOne.setReceiveMaximum(1);
        try (var server = new MqttFixture(folder);
                var busy = TestClient.connect(server.uri(), "busy", oneByOne);
                var idle = TestClient.connect(server.uri(), "idle")) {
            busy.client.setManualAcks(true);
            busy.client.subscribe(FILTER, 1);
            for (int i = 0; i < 20; i++) {
                idle.publish("jobs/" + i, "x", 1);
            }
            assertThat(busy.awaitReceived(1)).hasSize(1);

            idle.client.subscribe(FILTER, 1);

            assertThat(idle.awaitReceived(19)).hasSize(19).doesNotContainAnyElementsOf(busy.received);
        }
    }

    /** Publishes before and after joining the group, and leaves it again. */
    private static String firstAfterJoining(MqttFixture server) throws Exception {
        try (var client = TestClient.connect(server.uri(), "worker")) {
            client.publish("jobs/1", "before", 1);
            client.client.subscribe(FILTER, 1);
            client.publish("jobs/1", "after", 1);
            await().atMost(Duration.ofSeconds(60)).until(() -> client.received.contains("jobs/1=after"));
            client.client.unsubscribe(FILTER);
            return client.received.iterator().next();
        }
    }

    private static void setPartitions(MqttFixture server, int count) {
        server.<Topic>commit(outcome -> StateCommands.putTopic(TopicConfig.of("jobs", count), outcome));
    }
}
