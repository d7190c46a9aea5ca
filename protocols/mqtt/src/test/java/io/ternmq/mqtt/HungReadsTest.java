package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.CLEAN;
import static io.ternmq.mqtt.WireClient.NONE;
import static io.ternmq.mqtt.WireClient.PUBACK;
import static io.ternmq.mqtt.WireClient.QOS_1;
import static io.ternmq.mqtt.WireClient.RETAIN;
import static io.ternmq.mqtt.WireScene.LASTING;
import static io.ternmq.mqtt.WireScene.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that needs a page from a hung disk waits alone, and its packets and messages keep their order. */
class HungReadsTest {
    private static final int RETAINED_MAX = 2;
    private static final int WITHOUT_RETAINED = 0x20;

    private final CompletableFuture<Boolean> disk = new CompletableFuture<>();
    private WireScene scene;
    private MqttFixture server;

    @BeforeEach
    void start(@TempDir Path folder) {
        var onDisk = new SessionLimits(86_400, 100, 100, 1 << 20, 100, RETAINED_MAX, 1 << 20, 0);
        scene = new WireScene(folder, MqttConnectionLimits.DEFAULT, onDisk);
        server = scene.server;
    }

    @AfterEach
    void stop() throws IOException {
        disk.complete(true);
        scene.close();
    }

    private void retainOnDisk(String... topics) throws IOException {
        WireClient from = scene.client(5);
        for (String topic : topics) {
            from.publish(QOS_1 | RETAIN, topic, 1, NONE, "old").expectSuccess(PUBACK, 1);
        }
        server.awaitNoRows("retained/");
        server.restart();
    }

    @Test
    void othersAreServedWhileAParkedSessionWaits() throws IOException {
        WireClient first = scene.session(5, "a").subscribed("lamps/#", 1);
        first.subscribed("fills/a/page/" + "x".repeat(9_000), 1);
        scene.client(5).publish(QOS_1, "lamps/1", 1, NONE, "queued").expectSuccess(PUBACK, 1);
        first.read();
        first.disconnect();
        scene.session(5, "b").disconnect();
        server.awaitNoRows("session/");
        server.restart();
        WireClient other = scene.client(5).subscribed("chat", 0);
        for (int i = 0; i < 2; i++) { // The first read starts the copy of the log's end.
            other.publish(0, "chat", 0, NONE, "before").take();
        }

        server.reads.disk = disk;
        server.reads.bytesOnReaders.set(0);
        WireClient device = scene.socket(5).connect(0, 0, LASTING, "a").flush();
        until(() -> server.reads.bytesOnReaders.get() + server.reads.countOnEventLoop.get() > 0);

        assertThat(server.reads.countOnEventLoop).hasValue(0);
        other.ping();
        assertThat(other.publish(0, "chat", 0, NONE, "during").take().payload()).isEqualTo("during");
        scene.socket(5).connect(CLEAN, 0, NONE, "newcomer").accepted();
        assertThat(server.admin().counts()).isNotNull();
        disk.complete(true);
        assertThat(device.accepted().take().payload()).isEqualTo("queued");
    }

    @Test
    void retainedMessagesFromDiskPrecedeLiveOnes() throws IOException {
        retainOnDisk("lamps/1");
        WireClient clean = scene.client(5);
        WireClient from = scene.client(5);

        server.reads.disk = disk;
        clean.subscribed("lamps/#", 0);
        from.publish(QOS_1, "lamps/1", 1, NONE, "live").expectSuccess(PUBACK, 1);
        disk.complete(true);

        assertThat(List.of(clean.take().payload(), clean.take().payload())).containsExactly("old", "live");
    }

    @Test
    void aReplacementAtTheLimitIsNeitherRejectedNorOvertaken() throws IOException {
        retainOnDisk("lamps/1", "lamps/2");
        WireClient from = scene.client(5);
        WireClient other = scene.client(5).subscribed("lamps/#", WITHOUT_RETAINED);

        server.reads.disk = disk;
        from.publish(QOS_1 | RETAIN, "lamps/1", 1, NONE, "first");
        from.publish(QOS_1, "lamps/1", 2, NONE, "second").flush();
        other.ping();
        disk.complete(true);

        from.expectSuccess(PUBACK, 1);
        from.expectSuccess(PUBACK, 2);
        assertThat(List.of(other.take().payload(), other.take().payload())).containsExactly("first", "second");
    }
}
