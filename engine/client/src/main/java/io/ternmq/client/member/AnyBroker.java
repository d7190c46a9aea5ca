package io.ternmq.client.member;

import io.ternmq.UnavailableException;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.protocol.remoting.HostPort;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends a request that any broker can serve, failing over until one responds. Thread-safe. */
record AnyBroker(Connections connections, RouteCache routes) {

    /** Fails if no broker responds, or if one rejects the request. */
    <T> CompletableFuture<T> request(Function<ServerConnection, CompletableFuture<T>> call) {
        List<HostPort> brokers = List.copyOf(routes.brokers());
        return brokers.isEmpty()
                ? CompletableFuture.failedFuture(new UnavailableException("no broker is known"))
                : request(brokers, 0, call);
    }

    private <T> CompletableFuture<T> request(
            List<HostPort> brokers, int index, Function<ServerConnection, CompletableFuture<T>> call) {
        boolean isLast = index + 1 == brokers.size();
        return call.apply(connections.to(brokers.get(index))).exceptionallyCompose(failure -> {
            Throwable cause = WireErrors.cause(failure);
            return cause instanceof UnavailableException && !isLast
                    ? request(brokers, index + 1, call)
                    : CompletableFuture.failedFuture(cause);
        });
    }
}
