package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.CLEAN;
import static io.ternmq.mqtt.WireClient.NONE;
import static io.ternmq.mqtt.WireClient.PUBACK;
import static io.ternmq.mqtt.WireClient.QOS_1;
import static io.ternmq.mqtt.WireClient.RETAIN;
import static io.ternmq.mqtt.WireScene.LASTING;
import static io.ternmq.mqtt.WireScene.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.MqttAdmin;
import io.ternmq.admin.Page;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.pubsub.TopicRules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Listing and resuming read what they return, and not on the event loop. */
@Tag("slow")
class ReadCostTest {
    private static final int COUNT = 2_500;
    private static final int WINDOW = 500;

    /** A record of these tests has about 200 bytes, and the log entry that holds it many kilobytes. */
    private static final long BYTES_PER_MESSAGE_MAX = 1_500;

    @TempDir
    private Path folder;

    private static void publish(MqttFixture server, int flags, int from, int to) throws IOException {
        try (var client = new WireClient(server.port(), 4)) {
            client.connect(CLEAN, 0, NONE, "from").accepted();
            for (int first = from; first <= to; first += WINDOW) {
                int last = Math.min(to, first + WINDOW - 1);
                for (int i = first; i <= last; i++) {
                    client.publish(QOS_1 | flags, "lamps/" + i, i, NONE, "on");
                }
                for (int i = first; i <= last; i++) {
                    client.expectSuccess(PUBACK, i);
                }
            }
        }
    }

    private static void park(MqttFixture server) throws IOException {
        try (var device = new WireClient(server.port(), 5)) {
            device.connect(0, 0, LASTING, "device").accepted();
            device.subscribed("lamps/#", 1).subscribed("other", 1).disconnect();
        }
        server.awaitNoRows("session/");
    }

    private static void publishForParked(MqttFixture server, int from, int to) throws IOException {
        publish(server, 0, from, to);
        until(() -> server.stored("TERN_MQTT_PARKED") == to);
    }

    private static void assertQueued(MqttFixture server, int count) throws IOException {
        try (var device = new WireClient(server.port(), 5)) {
            device.connect(0, 0, LASTING, "device").accepted();
            for (int i = 1; i <= count; i++) {
                assertThat(device.take().topic()).isEqualTo("lamps/" + i);
            }
            device.ping();
        }
    }

    @Test
    void aPageOfRetainedMessagesCostsAPageInEveryShard() throws IOException {
        try (var other = new MqttFixture(folder.resolve("1"));
                var server = new MqttFixture(
                        folder.resolve("0"),
                        MqttConnectionLimits.DEFAULT,
                        SessionLimits.DEFAULT,
                        List.of(new FixturePeer(1, other)))) {
            other.stopServing();
            publish(server, RETAIN, 1, COUNT);

            assertThat(server.admin()
                            .retained("#", 10, new Page.Request("", 100))
                            .items())
                    .hasSize(100);
            for (MqttFixture shard : List.of(server, other)) {
                assertThat(shard.reads.bytesOnReaders).hasValueBetween(1, 100 * BYTES_PER_MESSAGE_MAX);
            }
        }
    }

    @Test
    void aParkedBacklogIsCountedAndResumedOffTheEventLoop() throws IOException {
        try (var server = new MqttFixture(folder, MqttConnectionLimits.DEFAULT, MqttFixture.ON_DISK)) {
            park(server);
            publishForParked(server, 1, COUNT);
            server.restart();

            var query = new MqttAdmin.SessionQuery("device", "", null);
            assertThat(server.admin().sessions(query, new Page.Request("", 1)).items())
                    .extracting(MqttAdmin.MqttSessionView::queuedMessages)
                    .containsExactly((long) COUNT);
            server.admin().deleteSubscription("device", "other"); // Resumes it without delivering.

            server.reads.bytesOnReaders.set(0);
            assertQueued(server, COUNT);
            assertThat(server.reads.bytesOnReaders).hasValueBetween(1, COUNT * BYTES_PER_MESSAGE_MAX);
        }
    }

    /** The second count is more than a resumption collects on the heap. */
    @ParameterizedTest
    @ValueSource(ints = {10, 4_200})
    void resumingASessionOnASlowDiskBlocksNoClientAndLosesNothing(int count) throws IOException {
        var disk = new CompletableFuture<Void>();
        try (var server = new MqttFixture(folder, MqttConnectionLimits.DEFAULT, MqttFixture.ON_DISK)) {
            park(server);
            publishForParked(server, 1, 3);
            server.reads.stall.set(disk);
            var resumed = CompletableFuture.runAsync(() -> server.admin().deleteSubscription("device", "other"));
            try {
                until(() -> server.reads.stall.get() == null);
                publishForParked(server, 4, count);
            } finally {
                disk.complete(null);
            }
            resumed.join();
            assertQueued(server, count);
        }
    }

    @Test
    void moreSessionsThanAreReadAtOnceResumeTogether() throws IOException {
        try (var scene = new WireScene(folder)) {
            scene.server.restart(MqttFixture.ON_DISK, TopicRules.DEFAULT);
            int count = 20;
            for (int i = 0; i < count; i++) {
                scene.session(5, "device" + i).subscribed("lamps/#", 1).disconnect();
            }
            scene.server.awaitNoRows("session/");
            publishForParked(scene.server, 1, 2);
            List<WireClient> devices = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                devices.add(scene.socket(5).connect(0, 0, LASTING, "device" + i).flush());
            }
            for (WireClient device : devices) {
                assertThat(List.of(
                                device.accepted().take().topic(), device.take().topic()))
                        .containsExactly("lamps/1", "lamps/2");
            }
        }
    }
}
