package io.ternmq.client.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.route.ServerClock;
import io.ternmq.client.send.PreparedMessage;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.LocalBroker;
import io.ternmq.client.wire.LocalServer;
import io.ternmq.client.wire.TurnedConnections;
import io.ternmq.engine.HalfMessageHandle;
import io.ternmq.protocol.remoting.RequestCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EndTransactionClientTest {

    private final LocalServer server = new LocalServer(asked -> null);
    private final TurnedConnections time = new TurnedConnections();
    private final Connections connections = time.open();
    private final RouteCache routeCache = new RouteCache(
            new NameServers(connections, List.of(server.address())),
            connections,
            System::nanoTime,
            new ServerClock(System::currentTimeMillis),
            5_000);
    private final EndTransactionClient endTransactionClient = new EndTransactionClient(routeCache, 300, () -> {});

    @AfterEach
    void close() {
        connections.close();
        server.close();
    }

    @Test
    void aCommitWhoseAnswerIsLostMayHaveBeenDone() {
        server.behave(LocalBroker.routes(Map.of("a", server.address()), asked -> null));
        Partition partition = routeCache.writable("orders").join().get(0);
        SendReceipt receipt = new SendReceipt("id", partition, 7, Optional.empty());
        HalfMessageHandle half = endTransactionClient.halfMessage(new PreparedMessage(receipt, "shop", 4_096, ""));

        CompletableFuture<Void> commit = half.end(Decision.COMMIT);
        await().until(() ->
                !LocalBroker.asked(server, RequestCode.END_TRANSACTION).isEmpty());
        time.advance(301);

        assertThat(commit)
                .failsWithin(Duration.ofSeconds(25))
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(LocalBroker.asked(server, RequestCode.END_TRANSACTION)).hasSize(1);
    }
}
