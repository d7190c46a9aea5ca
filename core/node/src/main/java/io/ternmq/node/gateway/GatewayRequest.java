package io.ternmq.node.gateway;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;

/** The requests that carry a tunnel. Their names and components are the wire format. */
@SuppressWarnings("ArrayRecordComponent") // requests are never compared
sealed interface GatewayRequest {

    /** Opens a tunnel. The result is false if the protocol adapter rejected the connection. */
    record ConnectGateway(long id, String protocol, ShardDialer.Origin origin)
            implements GatewayRequest, ShardRequest<Boolean> {

        @Override
        public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
            Tunnels.of(shard).open(this, client, Tunnels.reply(client, callback));
        }
    }

    /**
     * Sends bytes to the protocol adapter, and completes once the adapter has read them. The result is false if the
     * tunnel has ended.
     */
    record SendFromGateway(long id, byte[] bytes) implements GatewayRequest, ShardRequest<Boolean> {

        @Override
        public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
            Tunnels.of(shard).write(id, LeaderEnd.NEXT_POSITION, bytes, false, Tunnels.reply(client, callback));
        }
    }

    record DisconnectGateway(long id) implements GatewayRequest, ShardRequest<Boolean> {

        @Override
        public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
            Tunnels.of(shard)
                    .write(id, LeaderEnd.NEXT_POSITION, TunnelEnd.NO_BYTES, true, Tunnels.reply(client, callback));
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }
}
