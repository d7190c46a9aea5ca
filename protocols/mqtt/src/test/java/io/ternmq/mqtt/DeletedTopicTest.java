package io.ternmq.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.protocol.legacy.LegacyKeys;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.state.ErasureState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Retained messages are freed with their topic, also those stored without a topic id by earlier versions. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class DeletedTopicTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void retainedMessagesLastAsLongAsTheirTopic(boolean isLegacy, @TempDir Path folder) throws Exception {
        try (var server = new MqttFixture(folder)) {
            try (var sender = TestClient.connect(server.uri(), "sender")) {
                for (String topic : List.of("tenant/key", "other/key")) {
                    sender.client.publish(topic, "old".getBytes(UTF_8), 1, true);
                    String row = server.row(key(topic).key());
                    String stored = isLegacy ? row.substring(0, row.indexOf(' ')) : row;
                    server.<String>commit(outcome -> StateCommands.putSetting(key(topic), stored, outcome));
                }
            }
            server.restart();

            server.<Boolean>commit(outcome -> StateCommands.deleteTopic("tenant", outcome));
            try (var sender = TestClient.connect(server.uri(), "sender")) {
                sender.publish("tenant/again", "recreates the topic", 1);
            }

            await().atMost(PATIENCE)
                    .until(() -> server.row("retained/tenant/key").isEmpty());
            assertThat(server.stored(Names.MQTT_RETAINED_TOPIC))
                    .as("two messages and a tombstone")
                    .isEqualTo(3);
            server.restart();
            try (var reader = TestClient.connect(server.uri(), "reader")) {
                reader.client.subscribe("tenant/#", 1);
                reader.client.subscribe("other/#", 1);
                await().atMost(PATIENCE).until(() -> !reader.received.isEmpty());
                assertThat(reader.received).containsExactly("other/key=old");
            }
        }
    }

    @Test
    void removingARetainedMessageRequestsItsErasure(@TempDir Path folder) throws Exception {
        try (var server = new MqttFixture(folder)) {
            try (var sender = TestClient.connect(server.uri(), "sender")) {
                sender.client.publish("tenant/key", "old".getBytes(UTF_8), 1, true);
            }
            assertThat(isErasureRequested(server)).isFalse();

            assertThat(server.admin().deleteRetained("tenant/key", "").deleted())
                    .isOne();

            assertThat(isErasureRequested(server)).isTrue();
        }
    }

    private static boolean isErasureRequested(MqttFixture server) {
        var erasure = new AtomicReference<ErasureState>();
        server.<ErasureState>commit(outcome -> StateCommand.read(outcome, decision -> {
            erasure.set(ErasureState.of(decision.state()));
            return erasure.get();
        }));
        return erasure.get().deletedMs() != ErasureState.NEVER;
    }

    private static SettingKey key(String topic) {
        return new SettingKey(LegacyKeys.MQTT, "retained/" + topic);
    }
}
