package io.ternmq.server.authorization;

import static io.ternmq.server.authorization.Scene.PAYLOAD;
import static io.ternmq.server.authorization.SecuredServer.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.server.authorization.DeliveryAuthorizationTest.Row;
import io.ternmq.server.authorization.Scene.Right;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Named;

/**
 * The MQTT rows of {@link DeliveryAuthorizationTest}. Filters start with a wildcard, so that SUBSCRIBE succeeds without the
 * right. MQTT does not report a withheld message: a row ends once the administrator's subscriber has received it.
 */
final class MqttRows {
    private MqttRows() {}

    static List<Named<Row>> all() {
        List<Named<Row>> rows = List.of(
                Named.of("MQTT live", MqttRows::live),
                Named.of("MQTT retained", MqttRows::retained),
                Named.of("MQTT queued", MqttRows::queued),
                Named.of("MQTT retry", MqttRows::unacknowledged),
                Named.of("MQTT will", MqttRows::will),
                Named.of("MQTT shared", MqttRows::shared),
                Named.of("MQTT another user's session", MqttRows::takeover));
        List<Named<Row>> all = new ArrayList<>(rows);
        rows.forEach(row -> all.add(Named.of(row.getName() + ", by filter", scene -> {
            scene.grantsFilter = true;
            return row.getPayload().run(scene);
        })));
        all.add(Named.of("MQTT publisher's will, by filter", MqttRows::ownWill));
        return all;
    }

    private static String live(Scene scene) throws IOException {
        MqttClient client = user(scene, false).subscribe(filter(scene));
        MqttClient witness = admin(scene, "witness").subscribe(filter(scene));
        scene.withdraw();
        witness.publish(topic(scene), PAYLOAD, false);
        return outcome(scene, client, witness);
    }

    private static String retained(Scene scene) throws IOException {
        MqttClient witness = admin(scene, "witness");
        witness.publish(topic(scene), PAYLOAD, true);
        MqttClient client = user(scene, false);
        scene.withdraw();
        return outcome(scene, client.subscribe(filter(scene)), witness.subscribe(filter(scene)));
    }

    private static String queued(Scene scene) throws IOException {
        user(scene, true).subscribe(filter(scene)).disconnect();
        return publishAndResume(scene, () -> {});
    }

    /** The first delivery, made with the right, is not acknowledged. */
    private static String unacknowledged(Scene scene) throws IOException {
        MqttClient first = user(scene, true).subscribe(filter(scene));
        return publishAndResume(scene, () -> {
            if (scene.right != Right.NEVER_HAD) {
                first.await(PAYLOAD);
            }
            first.disconnect();
        });
    }

    private interface Step {
        void run() throws IOException;
    }

    private static String publishAndResume(Scene scene, Step afterPublishing) throws IOException {
        String witnessId = "witness-" + scene.topic;
        open(scene)
                .connect(scene.server.admin, witnessId, true)
                .subscribe(filter(scene))
                .disconnect();
        admin(scene, "publisher").publish(topic(scene), PAYLOAD, false);
        afterPublishing.run();
        scene.withdraw();
        if (scene.right
                == Right.USER_DELETED) { // a new user of that name, even with the right, does not inherit the session
            scene.createUser();
            scene.grant("topic", scene.topic, "receive");
        }
        MqttClient client = open(scene).connect(scene.user, scene.topic, true);
        return outcome(scene, client, open(scene).connect(scene.server.admin, witnessId, true));
    }

    private static String will(Scene scene) throws IOException {
        MqttClient client = user(scene, false).subscribe(filter(scene));
        MqttClient witness = admin(scene, "witness").subscribe(filter(scene));
        MqttClient device =
                open(scene).connect(scene.server.admin, "device-" + scene.topic, false, topic(scene), PAYLOAD);
        scene.withdraw();
        device.close();
        return outcome(scene, client, witness);
    }

    /** A will needs the right to publish when it is due. A publish to the same name shows the same right. */
    private static String ownWill(Scene scene) throws IOException {
        String name = scene.topic + "/" + scene.user.accessKey();
        scene.grantTested("mqtt", "${clientid}/${user}", "send");
        MqttClient witness = admin(scene, "witness").subscribe(name);
        MqttClient device = open(scene).connect(scene.user, scene.topic, false, name, PAYLOAD);
        scene.withdraw();
        if (scene.right != Right.NEVER_HAD) {
            assertThat(device.tryPublish(name, "own")).isEqualTo(scene.isGranted());
            assertThat(device.tryPublish(topic(scene), "foreign")).isFalse(); // the server closes the connection
        }
        if (scene.isGranted()) {
            return witness.await(PAYLOAD);
        }
        witness.publish(name, "end", false);
        return witness.await("end");
    }

    /** Without the right, the message must go to a member that joins later. */
    private static String shared(Scene scene) throws IOException {
        String filter = "$share/workers/" + topic(scene);
        String group = "workers|" + scene.topic + "|" + scene.group;
        scene.grant("group", group, "receive");
        admin(scene, "founder").subscribe(filter).disconnect();
        MqttClient client = user(scene, false).subscribe(filter);
        await().until(() -> scene.right == Right.NEVER_HAD || Transport.isParked(scene, scene.topic, group));
        scene.withdraw();
        MqttClient witness = admin(scene, "witness");
        witness.publish(topic(scene), PAYLOAD, false);
        return outcome(scene, client, scene.isGranted() ? witness : witness.subscribe(filter));
    }

    /** The administrator's session has a queued message. In the control, the session is the user's own. */
    private static String takeover(Scene scene) throws IOException {
        scene.grantTested("topic", scene.topic, "receive");
        open(scene)
                .connect(scene.isGranted() ? scene.user : scene.server.admin, scene.topic, true)
                .subscribe(filter(scene))
                .disconnect();
        return publishAndResume(scene, () -> {});
    }

    private static String outcome(Scene scene, MqttClient client, MqttClient witness) throws IOException {
        if (scene.isGranted()) {
            return client.await(PAYLOAD);
        }
        witness.await(PAYLOAD);
        return client.drain();
    }

    private static MqttClient user(Scene scene, boolean isPersistent) throws IOException {
        if (scene.grantsFilter) {
            scene.grant("mqtt", "${clientid}/${user}", "receive"); // in the same broker topic, but another name
            scene.grantTested("mqtt", "${clientid}/" + scene.group + "/#", "receive");
        } else {
            scene.grantTested("topic", scene.topic, "receive");
        }
        return open(scene).connect(scene.user, scene.topic, isPersistent);
    }

    private static MqttClient admin(Scene scene, String role) throws IOException {
        return open(scene).connect(scene.server.admin, role + "-" + scene.topic, false);
    }

    private static MqttClient open(Scene scene) throws IOException {
        return scene.closeLater(new MqttClient(scene.server));
    }

    private static String topic(Scene scene) {
        return scene.topic + "/" + scene.group;
    }

    private static String filter(Scene scene) {
        return "+/" + scene.group;
    }
}
