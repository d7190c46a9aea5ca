package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.shard.catalog.SystemTopics;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.StateCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A charge that is never released would slowly lock all clients out. */
@Tag("slow")
class MemoryReleaseTest {
    private static final int ROUNDS = 50;

    @Test
    void clientsThatComeAndGoLeaveNothingCharged(@TempDir Path folder) throws Exception {
        try (var server = new MqttFixture(folder)) {
            MemoryBudget budget = server.broker().memory().budget();
            churn(server, 0);
            long storedBytes = awaitReleased(server, budget);

            for (int round = 1; round <= ROUNDS; round++) {
                churn(server, round);
            }

            assertThat(awaitReleased(server, budget)).isLessThanOrEqualTo(storedBytes + 1_000);
        }
    }

    @Test
    void aPublishThatIsRejectedDuringASubscribeLeavesNothingCharged(@TempDir Path folder) throws Exception {
        try (var server = new MqttFixture(folder)) {
            MemoryBudget budget = server.broker().memory().budget();
            try (var client = new WireClient(server.port(), 4)) {
                client.connect(0, 0, WireClient.NONE, "client").accepted().store(WireClient.QOS_1, "known", "");
                await().until(() -> budget.usedBytes(MemoryUse.REQUESTS) == 0);
                // The shard deletes the topic when both requests wait for it.
                server.<Boolean>commit(outcome -> StateCommand.write(outcome, decision -> {
                    sendPublishAndSubscribe(client);
                    await().until(() -> budget.usedBytes(MemoryUse.REQUESTS) > 2_048);
                    decision.state().topics().decideDelete("known").ifPresent(decision::append);
                    return true;
                }));
                assertThat(client.read().type()).isEqualTo(WireClient.CLOSED);
            }
            await().until(() -> budget.usedBytes(MemoryUse.REQUESTS) == 0);
        }
    }

    @Test
    void sessionsAreRejectedBeforeTheirIndexRowsFillTheDirectMemory(@TempDir Path folder) throws Exception {
        int ownCount = SystemTopics.configs().stream()
                .mapToInt(TopicConfig::queueCount)
                .sum();
        MemoryBudget budget = MemoryBudget.ofHeap().withDirectMemory(2L * 40 * (ownCount + 128));
        try (var server =
                new MqttFixture(folder, MqttConnectionLimits.DEFAULT, SessionLimits.DEFAULT, List.of(), budget)) {
            List<Integer> reasonCodes = new ArrayList<>();
            for (int i = 0; i < 129; i++) {
                reasonCodes.add(connect(server, "device" + i, true, 60));
            }

            assertThat(reasonCodes).startsWith(0).endsWith(0x97).isSorted();
            assertThat(connect(server, "device0", false, 60))
                    .as("the existing session")
                    .isZero();
            assertThat(connect(server, "passer-by", true, 0))
                    .as("a client without a session")
                    .isZero();
        }
    }

    private static void sendPublishAndSubscribe(WireClient client) {
        try {
            client.publish(WireClient.QOS_1, "known", 9, WireClient.NONE, "")
                    .send(0x82, (short) 10, "other", 1)
                    .flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int connect(MqttFixture server, String clientId, boolean isCleanStart, int expiryS)
            throws IOException {
        try (var client = new PacketClient(server.port())) {
            return client.connect(clientId, isCleanStart, 0, expiryS).connackReason();
        }
    }

    /** Subscribes, leaves QoS 2 messages unfinished in both directions, and drops the connections. */
    private static void churn(MqttFixture server, int round) throws IOException {
        for (int expiryS : new int[] {0, 1}) {
            try (var client = new PacketClient(server.port())) {
                client.connect("client" + round + "-" + expiryS, true, 0, expiryS)
                        .subscribe("churn/" + round + "/#")
                        .subscribe("#")
                        .subscribe("$share/g/churn/#");
                client.publish("churn/" + round + "/x", 7, false);
                PacketClient.Packet last = client.next();
                while (last.type() != PacketClient.PUBLISH) {
                    last = client.next();
                }
            }
        }
    }

    /** @return what stays charged for stored state */
    private static long awaitReleased(MqttFixture server, MemoryBudget budget) {
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            server.clock.advance(2_000);
            assertThat(server.rows("")).isSubsetOf("shared/0/g|churn|%23"); // stays with the group
            for (MemoryUse use :
                    List.of(MemoryUse.CONNECTIONS, MemoryUse.SUBSCRIPTIONS, MemoryUse.REQUESTS, MemoryUse.DELIVERIES)) {
                assertThat(budget.usedBytes(use)).as("%s", use).isZero();
            }
        });
        return budget.usedBytes(MemoryUse.METADATA);
    }
}
