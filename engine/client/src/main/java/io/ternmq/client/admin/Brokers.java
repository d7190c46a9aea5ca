package io.ternmq.client.admin;

import io.ternmq.UnavailableException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.Futures;
import io.ternmq.engine.Outcomes;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The master brokers registered with the name servers. Thread-safe. */
public final class Brokers {

    private static final String WHAT = "list the brokers";
    /** RocketMQ's broker id of a master; replicas are numbered from 1. */
    private static final String MASTER = "0";

    private final NameServers nameServers;
    private final Connections connections;
    private final long timeoutMs;

    public Brokers(NameServers nameServers, Connections connections, long timeoutMs) {
        this.nameServers = nameServers;
        this.connections = connections;
        this.timeoutMs = timeoutMs;
    }

    /** Returns the addresses by broker name; never empty. */
    public CompletableFuture<Map<String, HostPort>> find() {
        return nameServers.request(() -> new Call(RequestCode.GET_BROKER_CLUSTER_INFO, WHAT, timeoutMs), response -> {
            if (response.code() != ResponseCode.SUCCESS) {
                throw WireErrors.rejected(WHAT, response);
            }
            return masters(response);
        });
    }

    private static Map<String, HostPort> masters(RemotingFrame response) {
        JsonObject table = JsonObject.read(response.body()).object("brokerAddrTable");
        Map<String, HostPort> masters = table.names().stream()
                .flatMap(name ->
                        HostPort.parse(table.object(name).object("brokerAddrs").text(MASTER, ""))
                                .map(address -> Map.entry(name, address))
                                .stream())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        if (masters.isEmpty()) {
            throw new UnavailableException("cannot " + WHAT + ": there is none");
        }
        return masters;
    }

    /** Runs an action on all brokers concurrently. Fails if any of them fails. */
    public <T> CompletableFuture<List<T>> each(Function<ServerConnection, CompletableFuture<T>> action) {
        return find().thenCompose(masters ->
                Futures.results(masters.values().stream().map(connections::to).map(action)));
    }

    /** Like {@link #each}, for a change. Its outcome is unknown if only some of the brokers apply it. */
    public CompletableFuture<List<Void>> change(Supplier<Call> newCall) {
        return find().thenCompose(masters -> Outcomes.ofParts(masters.values().stream()
                .map(connections::to)
                .map(broker -> newCall.get().change().expect(broker))));
    }
}
