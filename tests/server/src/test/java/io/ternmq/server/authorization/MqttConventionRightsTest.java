package io.ternmq.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The permissions for {@code $SYS}, {@code $delayed} and a bridge's state. */
final class MqttConventionRightsTest {
    private static SecuredServer server;
    private final Scene scene = new Scene(server, Scene.Right.REVOKED);

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        server = new SecuredServer(data);
    }

    @AfterEach
    void closeClients() {
        scene.close();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private MqttClient user(String clientId, String... will) throws IOException {
        return scene.closeLater(new MqttClient(server)).connect(scene.user, clientId, false, will);
    }

    private MqttClient admin(String clientId) throws IOException {
        return scene.closeLater(new MqttClient(server)).connect(server.admin, clientId, false);
    }

    @Test
    void statisticsNeedTheReaderRoleOrAGrantOnTheirFilter() throws IOException {
        scene.grant("topic", "*", "receive");
        scene.grant("mqtt", "#", "receive");
        assertThat(user("none").subscribe("$SYS/#").drain()).isEmpty();
        scene.grant("mqtt", "$SYS/broker/clients/+", "receive");
        assertThat(user("some").subscribe("$SYS/#").drain())
                .contains("clients/connected")
                .doesNotContain("uptime");
        assertThat(admin("all").subscribe("$SYS/#").drain()).contains("clients/connected", "uptime");
    }

    @Test
    void aBridgeNeedsNoRightForItsStateAndASubscriberNeedsOneAtDelivery() throws IOException {
        String state = "$SYS/broker/connection/edge/state";
        scene.grantTested("mqtt", state, "receive");
        MqttClient watcher = user("watcher").subscribe(state);
        MqttClient witness = admin("witness").subscribe(state);
        MqttClient bridge = user("edge", state, "0");
        bridge.publish(state, "1", true);
        watcher.await("state1");
        scene.withdraw();
        bridge.close();
        witness.await("state0");
        assertThat(watcher.drain()).doesNotContain("state0");
    }

    @Test
    void anotherProtocolCannotSpeakForTheServer() throws IOException {
        MqttClient watcher = admin("watcher").subscribe("$SYS/forged");
        server.admin("POST", "/topics/%24SYS/messages?tag=forged", "forged");
        watcher.subscribe(scene.topic);
        scene.publish("end");
        assertThat(watcher.await("end")).doesNotContain("forged");
    }

    @Test
    void aDelayedMessageNeedsTheRightToItsRealTopic() throws IOException {
        String delayed = "$delayed/1/" + scene.topic + "/x";
        MqttClient watcher = admin("watcher").subscribe(scene.topic + "/x");
        scene.grant("mqtt", "$delayed/#", "send");
        assertThat(user("denied").tryPublish(delayed, "denied")).isFalse();
        scene.grant("topic", scene.topic, "send");
        user("permitted").publish(delayed, "permitted", false);
        assertThat(watcher.await("permitted")).doesNotContain("denied");
    }
}
