package io.ternmq.client.route;

import io.ternmq.ClosedException;
import io.ternmq.UnavailableException;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.OtherSite;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the name servers. If a server does not respond, is a standby or is fenced, the request fails over
 * to the next server, which is then used for later requests too. Thread-safe.
 */
public final class NameServers {
    /** After this time without a connection, the next server is asked too. */
    private static final long CONNECT_PATIENCE_MS = 400;

    private static final Duration WATCH_INTERVAL = Duration.ofMillis(100);

    private final Connections connections;
    private final ServerList servers;
    private final boolean isApplication;
    private volatile int current;

    /** @param servers the addresses; the caller remains responsible for closing the list */
    public NameServers(Connections connections, ServerList servers) {
        this(connections, servers, false);
    }

    private NameServers(Connections connections, ServerList servers, boolean isApplication) {
        this.connections = connections;
        this.servers = servers;
        this.isApplication = isApplication;
    }

    /** Returns name servers that never administer a fenced site, whose topics and groups are out of date. */
    public static NameServers ofApplication(Connections connections, ServerList servers) {
        return new NameServers(connections, servers, true);
    }

    public NameServers(Connections connections, List<HostPort> addresses) {
        this(connections, ServerList.of(addresses));
    }

    /**
     * Sends a request, failing over between servers. Fails if none responds.
     *
     * @param newCall creates the request, once per server tried
     * @param reader decodes any response, including errors
     */
    public <T> CompletableFuture<T> request(Supplier<Call> newCall, Call.ResponseDecoder<T> reader) {
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<?> _ = servers.addresses().whenComplete((addresses, failure) -> {
            if (failure == null) {
                skipUnresponsive(addresses);
                new Failover<>(newCall, reader, addresses, result).start(0);
            } else {
                result.completeExceptionally(WireErrors.cause(failure));
            }
        });
        return result;
    }

    /** Skips unresponsive servers, each of which would cost a timeout. If all are unresponsive, all are tried. */
    private void skipUnresponsive(List<HostPort> addresses) {
        int first = current;
        for (int i = 0; i < addresses.size(); i++) {
            int next = (first + i) % addresses.size();
            if (!connections.isUnresponsive(addresses.get(next))) {
                current = next;
                return;
            }
        }
    }

    /** One request, which may wait for several servers at once. The first response counts. */
    private final class Failover<T> {
        private final Supplier<Call> newCall;
        private final Call.ResponseDecoder<T> reader;
        private final List<HostPort> addresses;
        private final CompletableFuture<T> result;
        private final int first = current;
        private final AtomicInteger started = new AtomicInteger();
        private final AtomicInteger failed = new AtomicInteger();

        Failover(
                Supplier<Call> newCall,
                Call.ResponseDecoder<T> reader,
                List<HostPort> addresses,
                CompletableFuture<T> result) {
            this.newCall = newCall;
            this.reader = reader;
            this.addresses = addresses;
            this.result = result;
        }

        /** Does nothing if that attempt has started already, or if no server is left. */
        void start(int attempt) {
            if (result.isDone() || attempt == addresses.size() || !started.compareAndSet(attempt, attempt + 1)) {
                return;
            }
            int index = (first + attempt) % addresses.size(); // the list may have shrunk
            current = index;
            try {
                ServerConnection connection = connections.to(addresses.get(index));
                ask(attempt, connection, 1);
                watch(attempt, connection);
            } catch (ClosedException closed) {
                result.completeExceptionally(closed);
            }
        }

        /** Repeats the request if it is sent away, because the name's next address may be the other site's. */
        private void ask(int attempt, ServerConnection connection, int tries) {
            Call call = isApplication ? newCall.get().field(OtherSite.OF_APPLICATION, true) : newCall.get();
            var isSentAway = new AtomicBoolean();
            CompletableFuture<?> _ = call.to(connection, response -> {
                        if (OtherSite.isSentAway(response)) {
                            isSentAway.set(true);
                            throw WireErrors.rejected(call.what(), response);
                        }
                        return reader.read(response);
                    })
                    .whenComplete((response, failure) -> {
                        if (isSentAway.get() && tries < connection.addressCount()) {
                            ask(attempt, connection, tries + 1);
                        } else {
                            onEnd(attempt, response, failure);
                        }
                    });
        }

        private void onEnd(int attempt, T response, @Nullable Throwable failure) {
            if (failure == null) {
                result.complete(response);
            } else if (failure instanceof UnavailableException && failed.incrementAndGet() < addresses.size()) {
                start(attempt + 1);
            } else {
                result.completeExceptionally(failure);
            }
        }

        /** The former address of a replaced server may drop all packets, which would cost the whole connect timeout. */
        private void watch(int attempt, ServerConnection connection) {
            if (result.isDone() || started.get() > attempt + 1 || attempt + 1 == addresses.size()) {
                return;
            }
            if (connection.connectingMs() >= CONNECT_PATIENCE_MS) {
                start(attempt + 1);
                return;
            }
            try {
                Runnable _ = connections.schedule(WATCH_INTERVAL, () -> watch(attempt, connection));
            } catch (ClosedException closed) {
                result.completeExceptionally(closed);
            }
        }
    }

    public CompletableFuture<List<HostPort>> addresses() {
        return servers.addresses();
    }
}
