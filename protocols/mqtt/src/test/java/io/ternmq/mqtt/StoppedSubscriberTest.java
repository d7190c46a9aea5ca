package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.protocol.limit.MemoryBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class StoppedSubscriberTest {
    private static final int BUDGET_BYTES = 8 << 20;

    /** Their deliveries take more memory than the budget has, once the socket's buffers are full. */
    private static final int READINGS = 90_000;

    @Test
    void aSubscriberThatHasStoppedReadingPausesRoutingOnlyOnce(@TempDir Path folder) throws Exception {
        var budget = new MemoryBudget(BUDGET_BYTES);
        try (var server = new MqttFixture(
                        folder, MqttConnectionLimits.DEFAULT, SessionLimits.DEFAULT, List.of(), budget);
                var dashboard = new WireClient(server.port(), 4);
                var gateway = new WireClient(server.port(), 4);
                var lamp = TestClient.connect(server.uri(), "lamp", TestClient.options(0))) {
            dashboard
                    .connect(WireClient.CLEAN, 0, WireClient.NONE, "dashboard")
                    .accepted()
                    .subscribed("site/readings", 0);
            gateway.connect(WireClient.CLEAN, 0, WireClient.NONE, "gateway").accepted();
            lamp.client.subscribe("site/lamp", 1);

            uploadAndCommand(gateway, "on");
            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> {
                        server.clock.advance(500);
                        return lamp.received.size() == 1;
                    });
            uploadAndCommand(gateway, "off"); // the server's clock stands still from here on

            assertThat(lamp.awaitReceived(2)).containsExactly("site/lamp=on", "site/lamp=off");
            assertThat(server.discards()).containsOnlyKeys(DiscardReason.MQTT_SLOW_SUBSCRIBER);
            assertThat(server.discards().get(DiscardReason.MQTT_SLOW_SUBSCRIBER))
                    .isBetween(1L, 2L * READINGS);
        }
    }

    private static void uploadAndCommand(WireClient gateway, String command) throws IOException {
        for (int i = 1; i <= READINGS; i++) {
            gateway.publish(0, "site/readings", 0, WireClient.NONE, "x".repeat(200));
            if (i % 500 == 0) {
                gateway.store(WireClient.QOS_1, "site/other", "");
            }
        }
        gateway.store(WireClient.QOS_1, "site/lamp", command);
    }
}
