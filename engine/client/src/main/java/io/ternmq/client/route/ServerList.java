package io.ternmq.client.route;

import io.ternmq.protocol.remoting.HostPort;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The addresses of the name servers, which may change. Thread-safe. */
public interface ServerList extends AutoCloseable {

    /**
     * Returns the current addresses, preferred first. Fails with an {@link io.ternmq.UnavailableException} while none
     * is known.
     */
    CompletableFuture<List<HostPort>> addresses();

    /** Stops watching for changes. */
    @Override
    void close();

    /** Returns a fixed, non-empty list, which need not be closed. */
    static ServerList of(List<HostPort> addresses) {
        CompletableFuture<List<HostPort>> known = CompletableFuture.completedFuture(List.copyOf(addresses));
        return new ServerList() {
            @Override
            public CompletableFuture<List<HostPort>> addresses() {
                return known;
            }

            @Override
            public void close() {}
        };
    }
}
