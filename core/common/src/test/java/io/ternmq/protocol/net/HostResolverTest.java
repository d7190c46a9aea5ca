package io.ternmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HostResolverTest {
    private static final InetAddress OLD = NetUtil.createInetAddressFromIpAddressString("127.0.0.2");
    private static final InetAddress NEW = NetUtil.createInetAddressFromIpAddressString("127.0.0.3");

    private final AtomicInteger lookups = new AtomicInteger();
    private final HostResolver names = new HostResolver(this::lookUp, 60_000);
    private volatile CompletableFuture<List<InetAddress>> response = CompletableFuture.completedFuture(List.of(OLD));

    @AfterEach
    void close() {
        response.complete(List.of());
        names.close();
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        lookups.incrementAndGet();
        List<InetAddress> found = response.join();
        if (found.isEmpty()) {
            throw new UnknownHostException(host);
        }
        return found.toArray(InetAddress[]::new);
    }

    private void respondWith(InetAddress... addresses) {
        response = CompletableFuture.completedFuture(List.of(addresses));
    }

    @Test
    void eachConnectionLooksTheNameUpAgain() throws IOException {
        assertThat(names.address("mq")).isEqualTo(OLD);
        respondWith(NEW);
        assertThat(names.address("mq")).isEqualTo(NEW);
    }

    @Test
    void aNameKeepsItsLastAddressWhileDnsFails() throws IOException {
        assertThat(names.address("mq")).isEqualTo(OLD);
        respondWith();
        assertThat(names.address("mq")).isEqualTo(OLD);
        assertThatThrownBy(() -> names.address("other"))
                .isInstanceOf(UnknownHostException.class)
                .hasMessage("other");
    }

    @Test
    void aHungLookupIsNeitherAwaitedNorRepeatedAndItsResultReachesTheWatchers() throws Exception {
        try (var impatient = new HostResolver(this::lookUp, 1)) {
            assertThat(impatient.address("mq")).isEqualTo(OLD);
            var moved = new CompletableFuture<List<InetAddress>>();
            Runnable _ = impatient.watch("mq", () -> {
                if (impatient.known("mq").contains(NEW)) {
                    moved.complete(impatient.known("mq"));
                }
            });
            response = new CompletableFuture<>();

            assertThat(impatient.address("mq")).isEqualTo(OLD);
            assertThat(impatient.address("mq")).isEqualTo(OLD);
            response.complete(List.of(NEW));

            assertThat(moved.get(60, TimeUnit.SECONDS)).containsExactly(NEW);
            assertThat(lookups).hasValue(2);
        }
    }

    @Test
    void anotherOrderOfTheSameAddressesIsNoMove() {
        respondWith(OLD, NEW);
        assertThat(names.resolve("mq").join()).containsExactly(OLD, NEW);
        respondWith(NEW, OLD);
        assertThat(names.resolve("mq").join()).containsExactly(NEW, OLD);
        assertThat(names.known("mq")).containsExactly(OLD, NEW);
    }

    @Test
    void neitherAnIpAddressNorAPinnedNameNeedsDns() throws IOException {
        names.pin("own", NEW);
        assertThat(names.address("own")).isEqualTo(NEW);
        assertThat(names.address("127.0.0.2")).isEqualTo(OLD);
        assertThat(names.address("::1").isLoopbackAddress()).isTrue();
        assertThat(lookups).hasValue(0);
    }

    @Test
    void beyondTheLimitTheOldestNameThatNobodyNeedsIsForgotten() throws IOException {
        names.pin("own", NEW);
        Runnable _ = names.watch("watched", () -> {});
        assertThat(names.address("watched")).isEqualTo(names.address("oldest"));
        for (int i = 3; i <= HostResolver.NAMES_MAX; i++) {
            names.watch("mq-" + i, () -> {}).run();
        }
        assertThat(names.known("oldest")).isEmpty();
        assertThat(names.known("watched")).containsExactly(OLD);
        assertThat(names.known("own")).containsExactly(NEW);
    }

    @Test
    void anEventLoopGoesOnWhileANameIsLookedUp() throws Exception {
        var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (var resolver = new BackgroundResolver(names)) {
            EventExecutor loop = loops.next();
            response = new CompletableFuture<>();
            var asked = new AtomicReference<Future<InetSocketAddress>>();
            loop.submit(() -> asked.set(resolve(resolver, loop, "mq"))).get(60, TimeUnit.SECONDS);
            Future<InetSocketAddress> found = asked.get();
            assertThat(found.isDone()).isFalse();
            response.complete(List.of(OLD));
            assertThat(found.get(60, TimeUnit.SECONDS)).isEqualTo(new InetSocketAddress(OLD, 80));

            respondWith();
            assertThat(resolve(resolver, loop, "other").await().cause()).isInstanceOf(UnknownHostException.class);
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    private static Future<InetSocketAddress> resolve(BackgroundResolver resolver, EventExecutor loop, String host) {
        return resolver.getResolver(loop).resolve(InetSocketAddress.createUnresolved(host, 80));
    }
}
