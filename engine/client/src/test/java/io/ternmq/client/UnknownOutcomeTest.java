package io.ternmq.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Message;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.UnavailableException;
import io.ternmq.client.message.Bodies;
import io.ternmq.client.offset.OffsetClient;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.route.ServerClock;
import io.ternmq.client.send.RecallClient;
import io.ternmq.client.send.SendClient;
import io.ternmq.client.send.SendContext;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.LocalBroker;
import io.ternmq.client.wire.LocalServer;
import io.ternmq.client.wire.LocalServer.Answer;
import io.ternmq.client.wire.TurnedConnections;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.protocol.remoting.ResponseCode;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class UnknownOutcomeTest {

    private static final Partition PARTITION = new Partition("orders", "a", 0);

    private final LocalServer server = new LocalServer(asked -> null);
    private final Connections connections = TurnedConnections.timeless();
    private final RouteCache routes = new RouteCache(
            new NameServers(connections, List.of(server.address())),
            connections,
            System::nanoTime,
            new ServerClock(System::currentTimeMillis),
            5_000);

    @AfterEach
    void close() {
        server.close();
        connections.close();
    }

    @Test
    void aSystemErrorLeavesTheOutcomeOfEveryChangeUnknown() {
        changesAnsweredWith(ResponseCode.SYSTEM_ERROR)
                .forEach(change -> assertThatThrownBy(change::join).hasCauseInstanceOf(OutcomeUnknownException.class));
    }

    @Test
    void aRejectedChangeHadNoEffect() {
        changesAnsweredWith(ResponseCode.SERVICE_NOT_AVAILABLE)
                .forEach(change -> assertThatThrownBy(change::join).hasCauseInstanceOf(UnavailableException.class));
    }

    @Test
    void aCommitThatOnlySomePartitionsAcceptHasAnUnknownOutcome() {
        server.behave(LocalBroker.routes(
                Map.of("a", server.address()),
                asked -> "0".equals(asked.fields().get("queueId"))
                        ? Answer.ok(Map.of())
                        : new Answer(ResponseCode.SERVICE_NOT_AVAILABLE, Map.of())));
        var commit = new OffsetClient(routes, 5_000)
                .commit("billing", Map.of(PARTITION, 1L, new Partition("orders", "a", 1), 1L));
        assertThatThrownBy(commit::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    private List<CompletableFuture<?>> changesAnsweredWith(int code) {
        server.behave(LocalBroker.routes(Map.of("a", server.address()), asked -> new Answer(code, Map.of())));
        var _ = routes.writable("orders").join();
        var sends =
                new SendClient(new SendContext("shop", 5_000, routes), new Bodies(4_096), System::currentTimeMillis);
        var message = new OutgoingMessage("m", Message.to("orders"), new byte[] {1});
        return List.of(
                sends.send(PARTITION, message),
                sends.send(PARTITION, List.of(message, message)),
                sends.prepare(PARTITION, message, "shop"),
                new RecallClient(routes, "shop", 5_000, InstantSource.system())
                        .recall("orders", RecallClient.reservedHandle("m", 1)),
                new OffsetClient(routes, 5_000).commit("billing", Map.of(PARTITION, 1L)));
    }
}
