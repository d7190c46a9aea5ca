package io.ternmq.client.offset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.route.ServerClock;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ConnectionLimits;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.LocalBroker;
import io.ternmq.client.wire.LocalServer;
import io.ternmq.client.wire.LocalServer.Answer;
import io.ternmq.client.wire.LocalServer.Asked;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PullClientTest {

    private static final Partition PARTITION = new Partition("orders", "a", 0);
    private static final long TIMEOUT_MS = 3_000;
    private static final int ANYTHING = 1;

    private final AtomicLong nowNs = new AtomicLong();
    private final LocalServer server = new LocalServer(asked -> null);
    private final Connections connections = new Connections(
            new ConnectionSettings(1, ConnectionLimits.DEFAULT, Optional.empty(), Optional.empty()), nowNs::get);
    private final RouteCache routeCache = new RouteCache(
            new NameServers(connections, List.of(server.address())),
            connections,
            nowNs::get,
            new ServerClock(System::currentTimeMillis),
            TIMEOUT_MS);
    private final PullClient pullClient = new PullClient(routeCache, System::currentTimeMillis, nowNs::get, TIMEOUT_MS);

    @AfterEach
    void close() {
        connections.close();
        server.close();
    }

    /** RocketMQ looks every five seconds for who has waited long enough, and says only once that a group was reset. */
    @Test
    void acceptsAResponseSomeSecondsAfterTheLongPollTime() {
        server.behave(LocalBroker.routes(
                Map.of("a", server.address()), asked -> asked.code() == ANYTHING ? Answer.ok(Map.of()) : null));
        CompletableFuture<ReadResponse> waiting = read(Duration.ofSeconds(20));
        await().until(() -> pulls().size() == 1);
        CompletableFuture<ReadResponse> atOnce = read(Duration.ZERO);
        await().until(() -> pulls().size() == 2);
        new Call(ANYTHING, "be read", TIMEOUT_MS)
                .expect(connections.to(server.address()))
                .join();

        nowNs.addAndGet(Duration.ofSeconds(26).toNanos());
        assertThat(atOnce).failsWithin(Duration.ofSeconds(25));
        server.answer(pulls().get(0), new Answer(ResponseCode.PULL_OFFSET_MOVED, Map.of("nextBeginOffset", "0")));
        assertThat(waiting).succeedsWithin(Duration.ofSeconds(25)).isEqualTo(new ReadResponse(List.of(), 0));
    }

    /** Else it would take the news from a group that was just reset. */
    @Test
    void lagQueryDoesNotPullAsTheQueriedGroup() {
        server.behave(LocalBroker.routes(Map.of("a", server.address()), asked -> switch (asked.code()) {
            case RequestCode.QUERY_CONSUMER_OFFSET, RequestCode.GET_MIN_OFFSET -> Answer.ok(Map.of("offset", "0"));
            case RequestCode.GET_MAX_OFFSET -> Answer.ok(Map.of("offset", "3"));
            default -> new Answer(ResponseCode.PULL_NOT_FOUND, Map.of());
        }));
        Lags lags = new Lags(
                routeCache,
                new OffsetClient(routeCache, TIMEOUT_MS),
                pullClient,
                System::currentTimeMillis,
                TIMEOUT_MS);
        assertThat(lags.find("billing", "orders").join().messages()).isEqualTo(3);
        assertThat(pulls())
                .extracting(pull -> pull.fields().get("consumerGroup"))
                .containsExactly("TOOLS_CONSUMER");
    }

    private CompletableFuture<ReadResponse> read(Duration wait) {
        return pullClient.read(new ReadRequest("billing", PARTITION, 4, Filter.all(), 32, wait));
    }

    private List<Asked> pulls() {
        return LocalBroker.asked(server, RequestCode.PULL_MESSAGE);
    }
}
