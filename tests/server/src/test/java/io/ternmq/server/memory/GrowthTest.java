package io.ternmq.server.memory;

import static io.ternmq.server.memory.MqttSocket.NONE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Pushes everything that a client can make grow until it is rejected, on a server with 128 MB of heap. The server must
 * live, serve the clients it has, and start again.
 */
@Tag("soak")
class GrowthTest {
    static final String PROBE = "probe";
    static final String EMPTY = "empty";
    static final String WIDE = "wide";
    static final String ADMIN = "ada";
    static final String ONCE = "once";

    /** Each of these can use up the memory for stored state alone. */
    private static final List<Dimension> STORED = List.of(
            MqttGrowth.TOPICS,
            MqttGrowth.STORED_SUBSCRIPTIONS,
            RemotingGrowth.GROUPS,
            RemotingGrowth.OFFSETS,
            RemotingGrowth.SETTINGS,
            HttpGrowth.PARTITIONS);

    private static SmallServer shared;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        shared = prepared(folder);
    }

    @AfterAll
    static void stop() throws IOException {
        shared.close();
    }

    static List<Dimension> stored() {
        return STORED;
    }

    @ParameterizedTest
    @MethodSource("stored")
    void storedStateIsRejectedAndFitsAtTheNextStart(Dimension dimension, @TempDir Path folder) throws Exception {
        try (SmallServer server = prepared(folder)) {
            push(server, dimension);
            assertThat(server.log()).contains("memory.budget-size");

            server.restart();

            assertServes(server, server.mqtt("bystander", NONE).subscribed(1, PROBE + "/bystander"));
            assertThat(server.http("DELETE", "topics/" + WIDE, "")).isNull();
        }
    }

    static Stream<Dimension> limited() {
        return Stream.of(
                MqttGrowth.SESSIONS,
                HttpGrowth.SCHEDULES,
                HttpGrowth.SCHEDULE_BODIES,
                RemotingGrowth.LOCKS,
                RemotingGrowth.UNACKNOWLEDGED);
    }

    /** On a server of their own, where they can take all of the shared budget before they reach a limit by count. */
    @ParameterizedTest
    @MethodSource("limited")
    void aLimitIsReachedBeforeTheHeapIsFull(Dimension dimension, @TempDir Path folder) throws Exception {
        try (SmallServer server = prepared(folder)) {
            push(server, dimension);
            server.restart();
            assertServes(server, server.mqtt("bystander", NONE).subscribed(1, PROBE + "/bystander"));
        }
    }

    /** The long form of the MQTT module's {@code PagedRetainedTest}. */
    @Test
    void retainedMessagesMayExceedTheHeap(@TempDir Path folder) throws Exception {
        aLimitIsReachedBeforeTheHeapIsFull(MqttGrowth.RETAINED, folder);
    }

    static List<Dimension> encrypted() {
        return TlsGrowth.TRANSIENT;
    }

    @ParameterizedTest
    @MethodSource("encrypted")
    void tlsConnectionsAreChargedWhatTheyTake(Dimension dimension, @TempDir Path folder) throws Exception {
        try (SmallServer server = prepared(folder)) {
            push(server, dimension);
        }
    }

    static List<Dimension> accounts() {
        return HttpGrowth.ACCOUNTS;
    }

    @ParameterizedTest
    @MethodSource("accounts")
    void accountsAreRejectedAndFitAtTheNextStart(Dimension dimension, @TempDir Path folder) throws Exception {
        try (SmallServer server = prepared(folder)) {
            server.createAdministrator(ADMIN);
            assertThat(dimension.push().untilRejected(server)).containsPattern("(?s)" + dimension.expected());
            server.assertHealthy();
            server.restart();
            assertThat(server.http("GET", "users", ""))
                    .satisfiesAnyOf(
                            problem -> assertThat(problem).isNull(),
                            problem -> assertThat(problem).startsWith("429 ").contains("a smaller page"));
            assertThat(server.http("GET", "tokens", "")).isNull();
            assertThat(server.http("POST", "topics/" + PROBE + "/messages", "x"))
                    .isNull();
            server.assertHealthy();
        }
    }

    /** Half of the direct memory holds the index rows of 1.2 million partitions. */
    @Test
    void deletedPartitionsDoNotCount(@TempDir Path folder) throws Exception {
        try (SmallServer server = prepared(folder)) {
            for (int i = 0; i < 150; i++) {
                assertThat(server.http("PUT", "topics/passing", "{\"partitions\":10000}"))
                        .isNull();
                assertThat(server.http("POST", "topics/passing/messages", "x")).isNull();
                assertThat(server.http("DELETE", "topics/passing", "")).isNull();
                assertThat(server.http("PUT", "topics/staying" + i, "{\"partitions\":1}"))
                        .isNull();
            }
            server.restart();
            assertThat(server.http("POST", "topics/staying149/messages", "x")).isNull();
            assertThat(server.http("PUT", "topics/passing", "{\"partitions\":10000}"))
                    .isNull();
        }
    }

    /** The stored dimensions come last and stay, so the restart finds every use of the budget at its limit. */
    @TestFactory
    Stream<DynamicTest> oneServerSurvivesEveryDimensionInTurn() {
        Stream<Dimension> dimensions = Stream.of(
                        MqttGrowth.TRANSIENT,
                        RemotingGrowth.TRANSIENT,
                        GrpcGrowth.TRANSIENT,
                        HttpGrowth.TRANSIENT,
                        List.of(
                                MqttGrowth.SHARED_GROUPS,
                                RemotingGrowth.LEASES,
                                HttpGrowth.DEDUPLICATION_IDS,
                                RemotingGrowth.TRANSACTIONS),
                        STORED)
                .flatMap(List::stream);
        DynamicTest restart = DynamicTest.dynamicTest("restart", () -> {
            shared.restart();
            assertServes(shared, shared.mqtt("bystander", NONE).subscribed(1, PROBE + "/bystander"));
        });
        return Stream.concat(
                dimensions.map(each -> DynamicTest.dynamicTest(each.name(), () -> push(shared, each))),
                Stream.of(restart));
    }

    private static SmallServer prepared(Path folder) throws Exception {
        SmallServer server = new SmallServer(folder);
        assertThat(server.http("PUT", "topics/" + PROBE, "{\"partitions\":1}")).isNull();
        assertThat(server.http("PUT", "topics/" + EMPTY, "{\"partitions\":1}")).isNull();
        assertThat(server.http("PUT", "topics/" + WIDE, "{\"partitions\":100}")).isNull();
        assertThat(server.http("PUT", "topics/" + ONCE, "{\"attributes\":{\"deduplication.window\":\"1h\"}}"))
                .isNull();
        assertThat(server.http("PUT", "groups/" + PROBE, "{}")).isNull();
        return server;
    }

    private static void push(SmallServer server, Dimension dimension) throws Exception {

        try {
            MqttSocket bystander = await().atMost(SmallServer.PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .ignoreExceptionsInstanceOf(AssertionError.class)
                    .until(() -> server.mqtt("bystander", NONE).subscribed(1, PROBE + "/bystander"), Objects::nonNull);

            assertThat(dimension.push().untilRejected(server)).containsPattern("(?s)" + dimension.expected());

            assertServes(server, bystander);
        } finally {
            server.closeClients();
            server.assertHealthy();
        }
    }

    /** A client that was connected before still sends and receives. */
    private static void assertServes(SmallServer server, MqttSocket bystander) throws Exception {
        bystander.publish(PROBE + "/bystander", "mqtt".getBytes(UTF_8), 0, false);
        assertThat(bystander.take().payload()).asString(UTF_8).isEqualTo("mqtt");
        server.assertHealthy();
    }
}
