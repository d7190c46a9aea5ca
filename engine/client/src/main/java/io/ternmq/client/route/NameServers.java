package io.ternmq.client.route;

import io.ternmq.ClosedException;
import io.ternmq.UnavailableException;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.protocol.remoting.HostPort;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends requests to the name servers. If a server does not respond, the request fails over to the next server, which
 * is then used for later requests too. Thread-safe.
 */
public final class NameServers {

    private final Connections connections;
    private final ServerList servers;
    private volatile int current;

    /** @param servers the addresses; the caller remains responsible for closing the list */
    public NameServers(Connections connections, ServerList servers) {
        this.connections = connections;
        this.servers = servers;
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
        CompletableFuture<?> unused = servers.addresses().whenComplete((addresses, failure) -> {
            if (failure == null) {
                skipUnresponsive(addresses);
                request(newCall, reader, addresses, addresses.size(), result);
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

    private <T> void request(
            Supplier<Call> newCall,
            Call.ResponseDecoder<T> reader,
            List<HostPort> addresses,
            int tries,
            CompletableFuture<T> result) {
        int index = current % addresses.size(); // the list may have shrunk
        ServerConnection connection;
        try {
            connection = connections.to(addresses.get(index));
        } catch (ClosedException closed) {
            result.completeExceptionally(closed);
            return;
        }
        CompletableFuture<?> unused = newCall.get().to(connection, reader).whenComplete((response, failure) -> {
            if (failure == null) {
                result.complete(response);
            } else if (failure instanceof UnavailableException && tries > 1) {
                current = (index + 1) % addresses.size();
                request(newCall, reader, addresses, tries - 1, result);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    public CompletableFuture<List<HostPort>> addresses() {
        return servers.addresses();
    }
}
