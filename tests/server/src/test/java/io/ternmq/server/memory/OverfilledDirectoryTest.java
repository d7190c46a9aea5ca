package io.ternmq.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.server.ChildJvm;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A version without the memory budget accepted state until its heap was full, and then could not start. Such a directory
 * opens with 128 MB. It is written with a larger heap: by this version, or by the distribution in
 * {@code -Dternmq.server.before}.
 */
@Tag("soak")
class OverfilledDirectoryTest {
    private static final int ROUND = 200;
    private static final String BEFORE = System.getProperty("ternmq.server.before", "");

    @Test
    void aDirectoryWithTooManyTopicsOpens(@TempDir Path folder) throws Exception {
        assertOpensServesAndRejectsMore(200, 50_000, folder);
    }

    @Test
    void aDirectoryWithTooManySessionsOpens(@TempDir Path folder) throws Exception {
        assertOpensServesAndRejectsMore(49_000, 200, folder);
    }

    private static void assertOpensServesAndRejectsMore(int sessionCount, int topicCount, Path folder)
            throws Exception {
        String classPath = BEFORE.isEmpty() ? ChildJvm.CLASS_PATH : Path.of(BEFORE, "lib") + "/*";
        try (var server = new SmallServer(folder, "768m", classPath)) {
            MqttSocket devices = server.mqtt("devices", MqttSocket.NONE);
            devices.store("commands/first", new byte[1]);
            for (int first = 0; first < sessionCount; first += ROUND) {
                storeSessions(server, first);
            }
            for (int first = 0; first < topicCount; first += ROUND) {
                for (int i = first; i < first + ROUND; i++) {
                    devices.publish("device" + i + "/state", new byte[2], 1, false);
                }
                for (int i = 0; i < ROUND; i++) {
                    assertThat(devices.read().rejection()).isNull();
                }
            }
            devices.store("commands/7", "queued".getBytes(StandardCharsets.UTF_8));

            server.restart();

            assertThat(server.mqtt("device7", MqttSocket.PERSISTENT).take().payload())
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo("queued");
            MqttSocket client = server.mqtt("after", MqttSocket.NONE).subscribed(1, "device199/state");
            server.mqtt("sender", MqttSocket.NONE).store("device199/state", new byte[3]);
            assertThat(client.take().payload()).hasSize(3);
            assertThat(server.mqtt()
                            .connect("new", MqttSocket.PERSISTENT)
                            .read()
                            .rejection())
                    .containsPattern(sessionCount > topicCount ? "mqtt.sessions-max" : Dimension.BUDGET);
            assertThat(server.http("DELETE", "topics/device0", "")).isNull();
            server.assertHealthy();
        }
    }

    private static void storeSessions(SmallServer server, int first) throws Exception {
        List<MqttSocket> clients = new ArrayList<>();
        for (int i = first; i < first + ROUND; i++) {
            clients.add(new MqttSocket(server.port("mqtt"))
                    .connect("device" + i, MqttSocket.PERSISTENT)
                    .subscribe(1, List.of("commands/" + i))
                    .flush());
        }
        for (MqttSocket each : clients) {
            try (each) {
                assertThat(each.read().rejection()).as("CONNACK").isNull();
                assertThat(each.read().rejection()).as("SUBACK").isNull();
            }
        }
    }
}
