package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.CLEAN;
import static io.ternmq.mqtt.WireClient.CLOSED;
import static io.ternmq.mqtt.WireClient.NONE;
import static io.ternmq.mqtt.WireClient.PINGRESP;
import static io.ternmq.mqtt.WireClient.QOS_1;
import static io.ternmq.mqtt.WireClient.QOS_2;
import static io.ternmq.mqtt.WireClient.TOPIC_ALIAS;
import static io.ternmq.mqtt.WireClient.WILL;
import static io.ternmq.mqtt.WireClient.encode;
import static io.ternmq.mqtt.WireClient.props;
import static io.ternmq.mqtt.WireScene.LASTING;
import static io.ternmq.mqtt.WireScene.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.mqtt.WireClient.Props;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.protocol.limit.MemoryUse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Seeded conversations of valid and mutated packets. The server must answer with well-formed packets only, log no
 * unexpected error, and release all memory. {@code -Dternmq.seed=N} gives other conversations.
 */
@Isolated("reads the warnings of all servers in this process")
class PacketFuzzTest {
    private static final long SEED = Long.getLong("ternmq.seed", 1);
    private static final List<String> TOPICS =
            List.of("f/a", "f/b", "f/温", "f", "", "$delayed/1/f/a", "$SYS/broker/connection/c0/state");
    private static final List<String> FILTERS = List.of("f/#", "+/a", "f/b", "$share/g/f/#", "$SYS/#", "#");
    private static final List<Props> MESSAGE_PROPERTIES = List.of(
            NONE,
            props(0x01, 1, 0x02, 60L, 0x03, "type", 0x08, "r/1", 0x09, "correlation"),
            props(0x26, "name", "value", 0x26, "name", ""));

    private final Random random = new Random(SEED);

    @Test
    @Tag("short-form")
    void noConversationHarmsTheServer(@TempDir Path folder) throws IOException {
        converse(folder, 600);
    }

    @Test
    @Tag("soak")
    void noneOfManyConversationsHarmsTheServer(@TempDir Path folder) throws IOException {
        converse(folder, 15_000);
    }

    private void converse(Path folder, int count) throws IOException {
        try (var scene = new WireScene(folder, MqttConnectionLimits.DEFAULT.with(100, 60_000, 2))) {
            for (int i = 0; i < count; i++) {
                try {
                    converse(scene.socket(3 + Math.min(2, random.nextInt(4))));
                } catch (AssertionError | IOException failure) {
                    throw new AssertionError("conversation " + i + " of seed " + SEED, failure);
                }
                scene.closeClients();
                scene.server.clock.advance(random.nextInt(200));
            }
            until(() -> Stream.of(MemoryUse.CONNECTIONS, MemoryUse.REQUESTS)
                    .allMatch(use -> scene.server.broker().memory().budget().usedBytes(use) == 0));
            assertThat(scene.warnings).noneMatch(line -> line.contains("unexpected") || line.contains("failed"));
            WireClient subscriber = scene.client(5).subscribed("after", 0);
            scene.client(5).store(QOS_2, "after", "fine");
            assertThat(subscriber.take().payload()).isEqualTo("fine");
        }
    }

    private void converse(WireClient client) throws IOException {
        boolean hasValidConnect = random.nextInt(5) > 0;
        send(client, connect(client.level), !hasValidConnect);
        for (int left = random.nextInt(12); left > 0; left--) {
            send(client, packet(client.level), random.nextInt(5) == 0);
            if (random.nextBoolean()) {
                client.flush();
            }
        }
        if (random.nextInt(8) == 0) { // Ends within a packet.
            client.raw(random.nextInt(256), random.nextInt(256), random.nextInt(256))
                    .flush();
        } else if (hasValidConnect) {
            client.send(0xC0);
            int type = client.read().type();
            while (type != CLOSED && type != PINGRESP) {
                type = client.read().type();
            }
        } else { // The protocol level is uncertain, and with it the format of the responses.
            client.send(0xE0).drain();
        }
    }

    private byte[] connect(int level) {
        boolean hasWill = random.nextBoolean();
        int flags = random.nextInt(2) * CLEAN
                | 0xC0
                | (hasWill ? WILL | random.nextInt(3) << 3 | random.nextInt(2) << 5 : 0);
        Props properties = oneOf(List.of(NONE, LASTING, props(0x21, (short) 1, 0x22, (short) 2, 0x27, 60L, 0x17, 0)));
        byte[] will =
                encode(level, random.nextBoolean() ? props(0x18, 1L) : oneOf(MESSAGE_PROPERTIES), oneOf(TOPICS), "0");
        return encode(
                level,
                0x10,
                level == 3 ? "MQIsdp" : "MQTT",
                level | (random.nextInt(8) == 0 ? 0x80 : 0),
                flags,
                (short) 0,
                properties,
                "c" + random.nextInt(4),
                hasWill ? will : new byte[0],
                "user",
                "password");
    }

    /** Returns a packet's first byte and its content. */
    private byte[] packet(int level) {
        short id = (short) (1 + random.nextInt(3));
        Props properties = random.nextInt(5) == 0 ? props(TOPIC_ALIAS, id) : oneOf(MESSAGE_PROPERTIES);
        int retain = random.nextInt(2);
        return switch (random.nextInt(10)) {
            case 0 -> encode(level, 0x30 | retain, oneOf(TOPICS), properties, (int) '1');
            case 1, 2, 3 ->
                encode(level, 0x30 | retain | oneOf(List.of(QOS_1, QOS_2)), oneOf(TOPICS), id, properties, (int) '1');
            case 4, 5 -> encode(level, 0x82, id, props(0x0B, 1), oneOf(FILTERS), random.nextInt(3), oneOf(FILTERS), 1);
            case 6 -> encode(level, 0xA2, id, NONE, oneOf(FILTERS));
            case 7, 8 -> encode(level, oneOf(List.of(0x40, 0x50, 0x62, 0x70)), id);
            default -> level == 5 ? encode(level, 0xE0, oneOf(List.of(0, 4)), props(0x11, 1L)) : encode(level, 0xC0);
        };
    }

    private void send(WireClient client, byte[] valid, boolean mutates) {
        byte[] packet = valid;
        for (int left = mutates ? 1 + random.nextInt(3) : 0; left > 0; left--) {
            int at = random.nextInt(packet.length);
            switch (random.nextInt(4)) {
                case 0 -> packet[at] ^= (byte) (1 << random.nextInt(8));
                case 1 ->
                    packet[at] = oneOf(List.of(0, 1, 2, 0x7F, 0x80, 0xFF, 0x23, 0x2F))
                            .byteValue();
                case 2 -> packet = Arrays.copyOf(packet, 1 + at + random.nextInt(4));
                default ->
                    packet = encode(4, Arrays.copyOf(packet, at + 1), Arrays.copyOfRange(packet, at, packet.length));
            }
        }
        client.send(packet[0] & 0xFF, (Object) Arrays.copyOfRange(packet, 1, packet.length));
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
