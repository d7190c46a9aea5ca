package io.ternmq.server.memory;

import static io.ternmq.server.memory.Dimension.BUDGET;
import static io.ternmq.server.memory.Dimension.pipelined;
import static io.ternmq.server.memory.Dimension.repeat;
import static io.ternmq.server.memory.MqttSocket.NONE;
import static io.ternmq.server.memory.MqttSocket.PERSISTENT;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

/** What an MQTT client can make grow. */
final class MqttGrowth {
    private static final String QUOTA = "0x97 .*" + BUDGET;

    /** Doubles the size of a connection, so that the budget ends before 16,000 open files. */
    private static final String LONG_ID = "\u20ac".repeat(1_000);

    static final Dimension TOPICS =
            new Dimension("MQTT first levels, with a persistent wildcard subscriber", QUOTA, MqttGrowth::topics);
    static final Dimension SESSIONS =
            new Dimension("MQTT persistent sessions", "0x97 .*mqtt.sessions-max", MqttGrowth::sessions);
    static final Dimension STORED_SUBSCRIPTIONS = new Dimension(
            "MQTT persistent subscriptions", QUOTA, server -> subscriptions(server, PERSISTENT, "commands/"));
    static final Dimension SHARED_GROUPS = new Dimension(
            "MQTT shared subscriptions", QUOTA, server -> subscriptions(server, NONE, "$share/workers/jobs/"));
    static final Dimension RETAINED =
            new Dimension("MQTT retained messages", "0x97 .*mqtt.retained-max", MqttGrowth::retained);

    static final List<Dimension> TRANSIENT = List.of(
            new Dimension(
                    "MQTT connections",
                    QUOTA,
                    server -> repeat(
                            i -> server.mqtt().connect(LONG_ID + i, NONE).read().rejection())),
            new Dimension("MQTT subscriptions", QUOTA, server -> subscriptions(server, NONE, "commands/")),
            new Dimension(
                    "MQTT wills",
                    QUOTA + "|0x97 .*mqtt.wills-size-max",
                    server -> repeat(i -> server.mqtt()
                            .connect(0x04, NONE, "will" + i, 0, "probe/will", "x".repeat(60_000))
                            .read()
                            .rejection())),
            new Dimension("MQTT topic aliases", QUOTA, MqttGrowth::aliases),
            new Dimension("MQTT unfinished packets", "requests in progress", MqttGrowth::unfinishedPackets),
            new Dimension(
                    "MQTT properties of one packet",
                    "0x95",
                    server -> server.mqtt("properties", NONE)
                            .sendHeader(0x32, 2 << 20) // The rest is not sent, because the server closes at once.
                            .write(new byte[] {0, 1, (byte) 0x70, 0, 1, (byte) 0x80, (byte) 0x80, 0x40})
                            .read()
                            .rejection()),
            new Dimension(
                    "MQTT unacknowledged and unread messages",
                    "messages being delivered",
                    MqttGrowth::slowSubscribers));

    private MqttGrowth() {}

    private static String topics(SmallServer server) throws Exception {
        server.mqtt()
                .connect("wildcard", PERSISTENT)
                .subscribe(0, List.of("+/none"))
                .flush();
        MqttSocket client = server.mqtt("devices", NONE);
        return pipelined(
                500,
                i -> client.publish("device" + i + "/state", new byte[2], 1, false),
                i -> client.read().rejection());
    }

    private static String sessions(SmallServer server) throws Exception {
        MqttSocket[] clients = new MqttSocket[100];
        return pipelined(
                clients.length,
                i -> clients[i % clients.length] = new MqttSocket(server.port("mqtt"))
                        .connect("device-with-a-long-serial-number-" + i, PERSISTENT)
                        .flush(),
                i -> {
                    try (MqttSocket client = clients[i % clients.length]) {
                        return client.read().rejection();
                    }
                });
    }

    private static String subscriptions(SmallServer server, byte[] properties, String prefix) throws Exception {
        return repeat(i -> {
            MqttSocket client = server.mqtt().connect(prefix + properties.length + "-" + i, properties);
            String rejection = client.read().rejection();
            List<String> filters = IntStream.range(0, 1_000)
                    .mapToObj(f -> prefix + i + "/" + f)
                    .toList();
            return rejection != null
                    ? rejection
                    : client.subscribe(1, filters).read().rejection();
        });
    }

    private static String retained(SmallServer server) throws Exception {
        MqttSocket client = server.mqtt("retains", NONE);
        String prefix = "probe/" + "level/".repeat(20);
        return pipelined(
                500,
                i -> client.publish(prefix + i, new byte[2], 1, true),
                i -> client.read().rejection());
    }

    private static String aliases(SmallServer server) throws Exception {
        String topic = "probe/" + "x".repeat(30_000);
        return repeat(i -> {
            MqttSocket client = server.mqtt("aliases" + i, NONE);
            for (int alias = 1; alias <= 64; alias++) {
                String rejection =
                        client.send(0x32, topic, 0, 1, 3, 0x23, 0, alias).read().rejection();
                if (rejection != null) {
                    return rejection;
                }
            }
            return null;
        });
    }

    /** Those beyond the budget are not read, and then those that hold it without sending are disconnected. */
    private static String unfinishedPackets(SmallServer server) throws Exception {
        for (int i = 0; i < 100; i++) {
            server.mqtt("unfinished" + i, NONE)
                    .sendHeader(0x30, 4_000_000)
                    .write(new byte[10_000])
                    .flush();
        }
        return logged(server, "requests in progress");
    }

    /** Subscribers that never read are disconnected, and one that does read gets every message. */
    private static String slowSubscribers(SmallServer server) throws Exception {
        for (int i = 0; i < 400; i++) {
            server.mqtt("slow" + i, NONE).subscribed(1, "probe/slow");
        }
        MqttSocket fast = server.mqtt("fast", NONE).subscribed(1, "probe/slow");
        MqttSocket sender = server.mqtt("floods", NONE);
        int count = 1_000;
        FutureTask<Object> takesAll = new FutureTask<>(() -> {
            for (int i = 0; i < count; i++) {
                fast.take();
            }
            return null;
        });
        new Thread(takesAll, "fast subscriber").start();
        for (int i = 0; i < count; i++) {
            sender.store("probe/slow", new byte[i % 200 == 0 ? 1_000_000 : 100]);
        }
        takesAll.get();
        return logged(server, "messages being delivered");
    }

    private static String logged(SmallServer server, String text) throws IOException {
        await().atMost(SmallServer.PATIENCE).until(() -> {
            server.assertHealthy();
            return server.log().contains(text);
        });
        return server.log();
    }
}
