package io.ternmq.node.gateway;

import io.netty.channel.Channel;
import io.ternmq.broker.request.Callback;
import io.ternmq.broker.request.Client;
import io.ternmq.node.Node;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Passes the tunnels to one local shard to its protocol adapters, which limit their number. Thread-safe. */
public final class TunnelAcceptor implements AutoCloseable {

    private final Map<String, Consumer<Channel>> adapters = new ConcurrentHashMap<>();
    private final Map<Long, LeaderEnd> tunnels = new ConcurrentHashMap<>();

    private TunnelAcceptor() {}

    /** Lets the node's shards accept tunnels and followers' offers to serve reads. */
    public static void register(Node node) {
        node.register(GatewayRequest.class, ReplicaReads.OfferReads.class);
        node.provide(TunnelAcceptor.class, shard -> new TunnelAcceptor());
    }

    /** @param adapter registers the channel with an event loop; called on any event loop */
    public void listen(String protocol, Consumer<Channel> adapter) {
        adapters.put(protocol, adapter);
    }

    void open(GatewayRequest.ConnectGateway request, Client client, Callback<Boolean> callback) {
        Consumer<Channel> adapter = adapters.get(request.protocol());
        if (adapter == null) {
            throw new RejectedException(ErrorCode.STOPPED, "the leader does not serve " + request.protocol());
        }
        var end = new LeaderEnd(client, onLoop(client, callback));
        end.attr(ShardDialer.Origin.KEY).set(request.origin());
        tunnels.put(request.id(), end);
        var unused = end.closeFuture().addListener(closed -> tunnels.remove(request.id()));
        adapter.accept(end);
    }

    /** Runs the step on the tunnel's event loop, or responds with {@code ended}. */
    <R> void at(long id, Client client, Callback<R> callback, R ended, BiConsumer<LeaderEnd, Consumer<R>> step) {
        LeaderEnd end = tunnels.get(id);
        if (end == null || !end.isRegistered()) {
            callback.onSuccess(ended);
            return;
        }
        Consumer<R> done = onLoop(client, callback);
        end.eventLoop().execute(() -> {
            if (end.isOpen()) {
                step.accept(end, done);
            } else {
                done.accept(ended);
            }
        });
    }

    private static <R> Consumer<R> onLoop(Client client, Callback<R> callback) {
        return result -> client.replies().run(() -> callback.onSuccess(result));
    }

    @Override
    public void close() {
        adapters.clear();
        tunnels.values().stream()
                .filter(Channel::isRegistered)
                .forEach(end -> end.eventLoop().execute(end::abort));
    }
}
