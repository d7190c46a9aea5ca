package io.ternmq.client.route;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.UnavailableException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.LocalServer;
import io.ternmq.client.wire.TurnedConnections;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.ResponseCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class RouteCacheTest {

    private static final String BODY = """
            {"brokerDatas":[{"brokerAddrs":{0:"10.0.0.1:10911","1":"10.0.0.2:10911"},"brokerName":"a","cluster":"c"},
              {"brokerAddrs":{"0":"10.0.0.3:10911"},"brokerName":"b","cluster":"c"},
              {"brokerAddrs":{"1":"10.0.0.4:10911"},"brokerName":"copy","cluster":"c"}],
             "queueDatas":[{"brokerName":"b","perm":4,"readQueueNums":1,"writeQueueNums":2},
              {"brokerName":"a","perm":6,"readQueueNums":3,"writeQueueNums":2},
              {"brokerName":"copy","perm":6,"readQueueNums":3,"writeQueueNums":2}]}""";

    private final LocalServer server =
            new LocalServer(asked -> new LocalServer.Answer(ResponseCode.TOPIC_NOT_EXIST, Map.of()));
    private final TurnedConnections time = new TurnedConnections();
    private final Connections connections = time.open();
    private final RouteCache routeCache = new RouteCache(
            new NameServers(connections, List.of(new HostPort("127.0.0.1", 1), server.address())),
            connections,
            System::nanoTime,
            new ServerClock(System::currentTimeMillis),
            2_000);

    @AfterEach
    void close() {
        connections.close();
        server.close();
    }

    @Test
    void aRouteSaysWhatCanBeReadAndWrittenWhere() {
        TopicRoute route = TopicRoute.read("t", JsonObject.read(Unpooled.wrappedBuffer(BODY.getBytes(UTF_8))));
        assertThat(route.writable()).containsExactly(new Partition("t", "a", 0), new Partition("t", "a", 1));
        assertThat(route.readable())
                .containsExactly(
                        new Partition("t", "a", 0),
                        new Partition("t", "a", 1),
                        new Partition("t", "a", 2),
                        new Partition("t", "b", 0));
        assertThat(route.brokers())
                .containsEntry("a", new HostPort("10.0.0.1", 10_911))
                .doesNotContainKey("copy");
    }

    @Test
    void unknownTopicCannotBeReadOrWritten() {
        assertThat(routeCache.readable("t").join()).isEmpty();
        assertThatThrownBy(() -> routeCache.writable("t").join())
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("'t'");
    }

    @Test
    void aNameServerThatSaysNothingIsPassedOver() {
        try (var gone = new LocalServer(asked -> null)) {
            var both = new NameServers(connections, List.of(gone.address(), server.address()));
            CompletableFuture<List<Partition>> first = new RouteCache(
                            both, connections, System::nanoTime, new ServerClock(System::currentTimeMillis), 50)
                    .readable("t");
            await().until(() -> !gone.asked().isEmpty());
            time.advance(51);
            assertThat(first.join()).isEmpty();

            RouteCache later = new RouteCache(
                    new NameServers(connections, List.of(gone.address(), server.address())),
                    connections,
                    System::nanoTime,
                    new ServerClock(System::currentTimeMillis),
                    60_000);
            assertThat(later.readable("t").join()).isEmpty();
            assertThat(gone.asked()).hasSize(1);
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a full backlog to drop packets")
    void aNameServerWhoseAddressDropsPacketsIsPassedOverBeforeTheConnectTimeout() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var deaf = new ServerSocket(0, 1, loopback);
                var queued = new Socket(loopback, deaf.getLocalPort());
                var last = new Socket(loopback, queued.getPort())) {
            var both =
                    new NameServers(connections, List.of(new HostPort("127.0.0.1", last.getPort()), server.address()));
            CompletableFuture<List<Partition>> route = new RouteCache(
                            both, connections, System::nanoTime, new ServerClock(System::currentTimeMillis), 600_000)
                    .readable("t");

            await().until(() -> {
                time.advance(server.asked().isEmpty() ? 200 : 0);
                return route.isDone();
            });

            assertThat(route.join()).isEmpty();
        }
    }

    @Test
    void anotherNameServerIsAskedWhenOneIsNotThere() {
        assertThat(routeCache.readable("t").join()).isEmpty();
        assertThat(server.asked()).isNotEmpty();
        assertThat(server.asked().element().fields()).containsEntry("topic", "t");
    }

    @Test
    void lookupAfterCloseFailsWithSeveralNameServers() {
        connections.close();
        assertThatThrownBy(() -> routeCache.readable("t").join()).hasCauseInstanceOf(ClosedException.class);
    }

    @Test
    void pendingLookupFailsOnClose() {
        server.behave(asked -> null);
        CompletableFuture<?> first = routeCache.readable("t");
        await().until(() -> !server.asked().isEmpty());
        connections.close();
        assertThat(first).failsWithin(Duration.ofSeconds(25));
    }

    @Test
    void concurrentLookupsOfATopicShareOneResponse() {
        server.behave(asked -> null);
        CompletableFuture<List<Partition>> first = routeCache.readable("t");
        await().until(() -> server.asked().size() == 1);
        CompletableFuture<List<Partition>> second = routeCache.readable("t");
        server.behave(asked -> new LocalServer.Answer(ResponseCode.TOPIC_NOT_EXIST, Map.of()));
        routeCache.invalidate("t");
        assertThat(routeCache.readable("t").join()).isEmpty();
        assertThat(server.asked()).hasSize(2);
        connections.close();
        assertThat(first).failsWithin(Duration.ofSeconds(25));
        assertThat(second).failsWithin(Duration.ofSeconds(25));
    }

    @Test
    void partitionsThatAreAddedAreSeenWhenARouteHasGrownOldAndIsUsed() {
        AtomicLong nowNs = new AtomicLong();
        RouteCache turned = new RouteCache(
                new NameServers(connections, List.of(server.address())),
                connections,
                nowNs::get,
                new ServerClock(System::currentTimeMillis),
                2_000);
        serve(1);
        assertThat(turned.writable("t").join()).hasSize(1);
        serve(3);

        nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(RouteCache.REFRESH_MS - 1));
        assertThat(turned.writable("t").join()).hasSize(1);
        assertThat(server.asked()).hasSize(1);
        nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(1));
        assertThat(turned.writable("t").join())
                .as("nobody waits for the new one")
                .hasSize(1);
        await().until(() -> turned.writable("t").join().size() == 3);
        assertThat(turned.readable("t").join()).hasSize(3);
        assertThat(server.asked()).hasSize(2);
    }

    @Test
    void aRouteAgesByTheTimeThatTheCallerHasRead() {
        RouteCache timeless = new RouteCache(
                new NameServers(connections, List.of(server.address())),
                connections,
                () -> 0,
                new ServerClock(System::currentTimeMillis),
                60_000);
        serve(1);
        assertThat(timeless.writable("t", 0).join()).hasSize(1);
        serve(3);

        long staleNs = TimeUnit.MILLISECONDS.toNanos(RouteCache.REFRESH_MS);
        assertThat(timeless.writable("t", staleNs).join()).hasSize(1);

        await().atMost(Duration.ofMinutes(1))
                .until(() -> timeless.writable("t", 0).join().size() == 3);
    }

    @Test
    void aConsumerGetsAFreshRouteOrElseTheCachedOne() {
        AtomicLong nowNs = new AtomicLong();
        RouteCache routes = new RouteCache(
                new NameServers(connections, List.of(server.address())),
                connections,
                nowNs::get,
                new ServerClock(System::currentTimeMillis),
                60_000);
        serve(1);
        assertThat(routes.readable("t").join()).hasSize(1);
        serve(3);
        assertThat(routes.readable("t").join()).hasSize(1);

        nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(RouteCache.READABLE_REFRESH_MS));
        await().until(() -> routes.readable("t").join().size() == 3);
        assertThat(server.asked()).hasSize(2);

        server.behave(asked -> LocalServer.Answer.ok("no route"));
        nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(RouteCache.READABLE_REFRESH_MS));
        assertThat(routes.readable("t").join()).hasSize(3);
    }

    private void serve(int partitions) {
        String route = """
                {"brokerDatas":[{"brokerAddrs":{"0":"10.0.0.1:10911"},"brokerName":"a","cluster":"c"}],
                 "queueDatas":[{"brokerName":"a","perm":6,"readQueueNums":%1$d,"writeQueueNums":%1$d}]}""".formatted(partitions);
        server.behave(asked -> LocalServer.Answer.ok(route));
    }

    @Test
    void theProxyNameOfAShardIsNotAPartition() {
        String body = """
                {"brokerDatas":[{"brokerAddrs":{"0":"10.0.0.1:10911"},"brokerName":"a"},
                  {"brokerAddrs":{"0":"10.0.0.2:10911"},"brokerName":"a-2"},
                  {"brokerAddrs":{"0":"10.0.0.3:10911"},"brokerName":"b-2"}],
                 "queueDatas":[{"brokerName":"a","perm":6,"readQueueNums":1,"writeQueueNums":1},
                  {"brokerName":"a-2","perm":2,"readQueueNums":0,"writeQueueNums":1},
                  {"brokerName":"b-2","perm":2,"readQueueNums":0,"writeQueueNums":1}]}""";
        assertThat(TopicRoute.read("t", JsonObject.read(Unpooled.wrappedBuffer(body.getBytes(UTF_8))))
                        .writable())
                .containsExactly(new Partition("t", "a", 0), new Partition("t", "b-2", 0));
    }

    @Test
    void aBrokerThatIsUnreachableIsLookedUpAgainLongBeforeItsRouteIsOld() {
        RouteCache timeless = new RouteCache(
                new NameServers(connections, List.of(server.address())),
                connections,
                () -> 0,
                new ServerClock(System::currentTimeMillis),
                60_000);
        serveRouteTo(new HostPort("127.0.0.1", 1));
        assertThat(timeless.readable("t").join()).hasSize(1);
        assertThatThrownBy(() -> new Call(1, "ask", 60_000)
                        .expect(timeless.connection("a"))
                        .join())
                .hasCauseInstanceOf(UnavailableException.class);

        serveRouteTo(server.address());
        await().atMost(Duration.ofMinutes(1))
                .until(() -> timeless.connection("a").address().equals(server.address()));
    }

    private void serveRouteTo(HostPort broker) {
        server.behave(asked -> LocalServer.Answer.ok("""
                {"brokerDatas":[{"brokerAddrs":{"0":"%s"},"brokerName":"a"}],
                 "queueDatas":[{"brokerName":"a","perm":6,"readQueueNums":1,"writeQueueNums":1}]}""".formatted(broker)));
    }
}
