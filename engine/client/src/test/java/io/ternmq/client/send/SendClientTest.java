package io.ternmq.client.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.UnsupportedException;
import io.ternmq.client.message.Bodies;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.route.ServerClock;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.LocalBroker;
import io.ternmq.client.wire.LocalServer;
import io.ternmq.client.wire.TurnedConnections;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.send.JobRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SendClientTest {

    private final LocalServer server = new LocalServer(asked -> null);
    private final TurnedConnections time = new TurnedConnections();
    private final Connections connections = time.open();
    private final RouteCache routeCache = new RouteCache(
            new NameServers(connections, List.of(server.address())),
            connections,
            System::nanoTime,
            new ServerClock(System::currentTimeMillis),
            5_000);
    private final SendClient sendClient = new SendClient(
            new SendContext("producers", 2_000, routeCache), new Bodies(4_096), System::currentTimeMillis);

    @AfterEach
    void close() {
        server.close(); // first, or closing waits for responses
        connections.close();
    }

    @Test
    void noSendOvertakesAPendingBatchOfItsPartition() {
        server.behave(LocalBroker.routes(Map.of("a", server.address()), asked -> null));
        Partition partition = routeCache.writable("orders").join().get(0);
        for (int i = 0; i < 4; i++) {
            int underWay = i + 1;
            var _ = sendClient.send(partition, message("first"));
            await().until(() ->
                    LocalBroker.asked(server, RequestCode.SEND_MESSAGE_V2).size() == underWay);
        }
        CompletableFuture<?> unusedOne = sendClient.send(partition, message("one"));
        CompletableFuture<?> unusedTwo = sendClient.send(partition, List.of(message("two"), message("three")));
        await().until(() -> server.asked().size() == 7);
        assertThat(server.asked())
                .extracting(LocalServer.Asked::code)
                .endsWith(RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE);
    }

    @Test
    void aServerWithoutKeyedJobsGetsNoPlainSendInstead() {
        server.behave(LocalBroker.routes(
                Map.of("a", server.address()),
                asked -> new LocalServer.Answer(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, Map.of())));
        OutgoingMessage job = new OutgoingMessage("id", Message.to("orders").delay(Duration.ofHours(1)), new byte[0])
                .asJob(new JobRequest(JobRequest.Action.REPLACE, "42", 0, "1"));

        assertThat(sendClient.send(routeCache.writable("orders").join().get(0), job))
                .failsWithin(Duration.ofSeconds(25))
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(UnsupportedException.class)
                .withMessageContaining("the server has no keyed jobs");
        assertThat(LocalBroker.asked(server, RequestCode.SEND_MESSAGE_V2)).isEmpty();
    }

    /** As of a broker that has moved: whatever is sent there finds out. */
    @ParameterizedTest
    @MethodSource("ways")
    void aRouteThatLedNowhereIsAskedForAnew(BiConsumer<SendClient, Partition> way) {
        server.behave(LocalBroker.routes(Map.of("a", new HostPort("127.0.0.1", 1)), asked -> null));
        way.accept(sendClient, routeCache.writable("orders").join().get(0));
        await().until(() -> {
            var _ = routeCache.writable("orders").join();
            return LocalBroker.asked(server, RequestCode.GET_ROUTEINFO_BY_TOPIC).size() > 1;
        });
    }

    /** As of a node that led its cluster and has lost its power. */
    @Test
    void routeToAnUnresponsiveBrokerIsRefreshed() {
        server.behave(LocalBroker.routes(Map.of("a", server.address()), asked -> null));
        Partition partition = routeCache.writable("orders").join().get(0);
        var impatient = new SendClient(
                new SendContext("producers", 50, routeCache), new Bodies(4_096), System::currentTimeMillis);

        CompletableFuture<?> sent = impatient.send(partition, message("one"));
        await().until(() -> server.asked().size() == 2);
        time.advance(51);
        assertThat(sent).failsWithin(Duration.ofSeconds(25));

        assertThat(routeCache.writable("orders").join()).isNotEmpty();
        assertThat(LocalBroker.asked(server, RequestCode.GET_ROUTEINFO_BY_TOPIC))
                .hasSize(2);
    }

    static List<Named<BiConsumer<SendClient, Partition>>> ways() {
        return List.of(
                Named.of("one", (sendClient, partition) -> {
                    var _ = sendClient.send(partition, message("one"));
                }),
                Named.of("a batch", (sendClient, partition) -> {
                    var _ = sendClient.send(partition, List.of(message("one"), message("two")));
                }),
                Named.of("a half message", (sendClient, partition) -> {
                    var _ = sendClient.prepare(partition, message("one"), "shop");
                }),
                Named.of("one-way", (sendClient, partition) -> sendClient.sendOneWay(partition, message("one"))));
    }

    private static OutgoingMessage message(String id) {
        return new OutgoingMessage(id, Message.to("orders"), new byte[] {1});
    }
}
