package io.ternmq.client.member;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Filter;
import io.ternmq.StartAt;
import io.ternmq.UnavailableException;
import io.ternmq.client.oauth.BearerToken;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.route.ServerClock;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.LocalBroker;
import io.ternmq.client.wire.LocalServer;
import io.ternmq.client.wire.LocalServer.Answer;
import io.ternmq.client.wire.TurnedConnections;
import io.ternmq.engine.MemberOptions;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientRegistrationTest {

    private static final Duration HEARTBEAT = Duration.ofSeconds(30);

    private final LocalServer server = new LocalServer(asked -> null);
    private final TurnedTimer timer = new TurnedTimer();
    private final Connections connections = TurnedConnections.timeless();
    private final RouteCache routeCache = new RouteCache(
            new NameServers(connections, List.of(server.address())),
            connections,
            System::nanoTime,
            new ServerClock(System::currentTimeMillis),
            5_000);
    private final ClientRegistration clientRegistration = new ClientRegistration(
            new ClientRegistration.Parts("me", connections, routeCache, System::currentTimeMillis, 5_000), timer);

    @AfterEach
    void close() {
        connections.close();
        server.close();
    }

    private void serve() {
        server.behave(LocalBroker.routes(Map.of("a", server.address()), asked -> Answer.ok(Map.of())));
    }

    private List<String> heartbeats() {
        return LocalBroker.asked(server, RequestCode.HEART_BEAT).stream()
                .map(asked -> new String(asked.body(), UTF_8))
                .toList();
    }

    @Test
    void aProducerWhoseFirstAnnouncementFailsIsAnnouncedWithTheNextHeartbeat() {
        server.behave(asked -> new Answer(ResponseCode.SYSTEM_ERROR, Map.of()));
        assertThatThrownBy(() -> clientRegistration.joinProducers("payments").join())
                .hasCauseInstanceOf(UnavailableException.class);
        serve();
        timer.turn(HEARTBEAT);
        await().until(() -> heartbeats().size() == 1);
        assertThat(heartbeats().get(0)).contains("payments");
        timer.turn(HEARTBEAT);
        await().until(() -> heartbeats().size() == 2);
    }

    /** Brokers authorize replies and transaction checks by the token of the last heartbeat. */
    @Test
    void aNewTokenIsRegisteredBeforeTheNextHeartbeatIsDue() {
        serve();
        var token = new AtomicReference<>("old");
        try (Connections renewing = TurnedConnections.timeless(() -> new BearerToken(token.get(), Duration.ZERO))) {
            var routes = new RouteCache(
                    new NameServers(renewing, List.of(server.address())),
                    renewing,
                    System::nanoTime,
                    new ServerClock(System::currentTimeMillis),
                    5_000);
            var parts = new ClientRegistration.Parts("me", renewing, routes, System::currentTimeMillis, 5_000);
            new ClientRegistration(parts, timer).joinProducers("payments").join();

            token.set("new");

            await().until(() -> LocalBroker.asked(server, RequestCode.HEART_BEAT).stream()
                    .anyMatch(asked -> asked.fields().containsValue("new")));
        }
    }

    @Test
    void rejoiningAfterAFailureRegistersAgain() {
        server.behave(asked -> new Answer(ResponseCode.SYSTEM_ERROR, Map.of()));
        assertThatThrownBy(() -> clientRegistration.joinProducers("payments").join())
                .hasCauseInstanceOf(UnavailableException.class);
        serve();
        clientRegistration.joinProducers("payments").join();
        assertThat(heartbeats()).singleElement().asString().contains("payments");
    }

    @Test
    void concurrentJoinsShareOneRegistration() {
        CompletableFuture<Void> first = clientRegistration.joinProducers("payments");
        CompletableFuture<Void> second = clientRegistration.joinProducers("payments");
        await().until(() -> server.asked().size() == 1);
        assertThat(first).isNotDone();
        assertThat(second).isNotDone();
        server.disconnectAll();
        assertThatThrownBy(second::join).hasCauseInstanceOf(UnavailableException.class);
    }

    @Test
    void joiningNeedsNoBrokerInParticular() {
        Map<String, HostPort> brokers = new TreeMap<>();
        brokers.put("a", new HostPort("127.0.0.1", 1));
        brokers.put("b", server.address());
        server.behave(LocalBroker.routes(
                brokers,
                asked -> asked.code() == RequestCode.GET_CONSUMER_LIST_BY_GROUP
                        ? Answer.ok("{\"consumerIdList\":[\"me\",\"other\"]}")
                        : Answer.ok(Map.of())));
        MemberOptions terms = new MemberOptions(
                "billing",
                MemberOptions.Mode.LEASED,
                Map.of("orders", Filter.sql("price > 5")),
                Ordering.NONE,
                Optional.empty(),
                StartAt.EARLIEST);
        ClientRegistration.Membership membership =
                clientRegistration.join(terms, () -> {}).join();
        assertThat(membership.clients()).containsExactly("me", "other");
        assertThat(LocalBroker.asked(server, RequestCode.CHECK_CLIENT_CONFIG)).hasSize(1);
    }

    @Test
    void aLaneIsLeftWhenItsLastMemberHereGoes() {
        serve();
        ClientRegistration.Membership base =
                clientRegistration.join(terms(Optional.empty()), () -> {}).join();
        ClientRegistration.Membership first =
                clientRegistration.join(terms(Optional.of("blue")), () -> {}).join();
        ClientRegistration.Membership second =
                clientRegistration.join(terms(Optional.of("blue")), () -> {}).join();

        first.leave().join();
        assertThat(left()).isEmpty();
        second.leave().join();
        assertThat(left())
                .containsExactly(
                        Map.of("clientID", "me", "consumerGroup", "billing", "lane", "blue", "topic", "orders"));
        base.leave().join();
        assertThat(left()).hasSize(2).element(1).isEqualTo(Map.of("clientID", "me", "consumerGroup", "billing"));
    }

    private List<Map<String, String>> left() {
        return LocalBroker.asked(server, RequestCode.UNREGISTER_CLIENT).stream()
                .map(LocalServer.Asked::fields)
                .toList();
    }

    private static MemberOptions terms(Optional<String> lane) {
        return new MemberOptions(
                "billing",
                MemberOptions.Mode.LEASED,
                Map.of("orders", Filter.all()),
                Ordering.NONE,
                lane,
                StartAt.EARLIEST);
    }

    @Test
    void aBrokerThatLeftAllRoutesIsForgotten() {
        server.behave(LocalBroker.routes(
                Map.of("a", new HostPort("127.0.0.1", 1), "b", server.address()), asked -> Answer.ok(Map.of())));
        assertThat(routeCache.route("orders").join().brokers()).hasSize(2);
        assertThat(routeCache.brokers()).hasSize(2);
        serve();
        routeCache.invalidate("orders");
        assertThat(routeCache.route("orders").join().brokers()).hasSize(1);
        assertThat(routeCache.brokers()).containsExactly(server.address());
    }

    @Test
    void anIdleProducerRegistersWithTheNewLeaderWithinSeconds() {
        try (LocalServer first = new LocalServer(asked -> Answer.ok(Map.of()))) {
            server.behave(LocalBroker.routes(Map.of("a", first.address()), asked -> Answer.ok(Map.of())));
            clientRegistration.joinProducers("payments").join();
            serve();
            first.disconnectAll();
            // turn the timer in small steps, so that the periodic heartbeat is not what registers the producer
            await().pollInSameThread().until(() -> {
                timer.turn(Duration.ofMillis(100));
                return !heartbeats().isEmpty();
            });
            assertThat(heartbeats().get(0)).contains("payments");
        }
    }
}
