package io.ternmq.node.gateway;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;

/** The requests of a {@link Tunnel} to the metadata shard's leader. A {@link GatewayEnd} reads in the same way. */
@SuppressWarnings("ArrayRecordComponent") // never compared
sealed interface TunnelRequest<R> extends ShardRequest<R> {
    /** The result is the tunnel's id. */
    record OpenTunnel(Tunnels.Peer peer) implements TunnelRequest<Long> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<Long> callback) {
            callback.onSuccess(tunnels(shard, client).open(peer, client));
        }
    }

    /**
     * Completes once the server has consumed the bytes. The result is whether the tunnel still exists.
     *
     * @param position the number of bytes before these
     * @param isLast whether the client has disconnected
     */
    record WriteTunnel(long id, long position, byte[] bytes, boolean isLast) implements TunnelRequest<Boolean> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
            tunnels(shard, client).write(id, position, bytes, isLast, Tunnels.reply(client, callback));
        }
    }

    /** Completes once the server has bytes for the client, or has closed the connection. */
    record ReadTunnel(long id, int bytesMax) implements TunnelRequest<Tunnels.Chunk> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<Tunnels.Chunk> callback) {
            tunnels(shard, client).read(id, bytesMax, Tunnels.reply(client, callback));
        }
    }

    private static Tunnels tunnels(LocalShard shard, Client client) {
        client.principal().requireOperator();
        return Tunnels.of(shard);
    }
}
