package io.ternmq.client.lease;

import io.ternmq.UnavailableException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RequestCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/** Detects which brokers are TernMQ and so support its protocol extensions. Thread-safe. */
public final class KnownServers {

    private static final String PRODUCT = "TernMQ";

    private final Map<HostPort, CompletableFuture<Boolean>> areTern = new ConcurrentHashMap<>();
    private final long timeoutMs;

    public KnownServers(long timeoutMs) {
        this.timeoutMs = timeoutMs;
    }

    /** Asks a broker whether it is TernMQ, and caches the result. After a failure, the next call asks again. */
    CompletableFuture<Boolean> isTern(ServerConnection connection) {
        CompletableFuture<Boolean> known = areTern.get(connection.address());
        if (known != null && !known.isCompletedExceptionally()) {
            return known;
        }
        return areTern.compute(
                connection.address(),
                (address, now) -> now == null || now.isCompletedExceptionally() ? probe(connection) : now);
    }

    /**
     * Returns the cached result without waiting, or false while there is none. The first call starts the probe. A
     * broker that rejects the probe is not probed again.
     */
    boolean isKnownAsTern(ServerConnection connection) {
        CompletableFuture<Boolean> known = areTern.get(connection.address());
        if (known == null) {
            known = isTern(connection);
        }
        try {
            return known.getNow(false);
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof UnavailableException) {
                areTern.remove(connection.address(), known); // the broker was unreachable, so probe again later
            }
            return false;
        }
    }

    /**
     * Returns whether all brokers that have responded to a probe are TernMQ. Returns false if none has responded yet.
     */
    boolean areAllTern() {
        List<Boolean> known = areTern.values().stream()
                .filter(probe -> probe.isDone() && !probe.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .toList();
        return !known.isEmpty() && !known.contains(false);
    }

    /** Drops the cached result after unexpected behaviour, since the server may have been replaced. */
    void invalidate(ServerConnection connection) {
        areTern.remove(connection.address());
    }

    private CompletableFuture<Boolean> probe(ServerConnection connection) {
        return new Call(
                        RequestCode.GET_BROKER_RUNTIME_INFO,
                        "identify the server at " + connection.address(),
                        timeoutMs)
                .expect(connection, response -> {
                    String product =
                            JsonObject.read(response.body()).object("table").text("product", "");
                    return product.equals(PRODUCT);
                });
    }
}
