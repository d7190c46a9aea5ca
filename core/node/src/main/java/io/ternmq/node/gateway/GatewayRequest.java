package io.ternmq.node.gateway;

import io.ternmq.broker.request.Callback;
import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;

/** The requests that carry a tunnel. Their names and components are the wire format. */
@SuppressWarnings("ArrayRecordComponent") // requests are never compared
sealed interface GatewayRequest {

    /** The result is false if the adapter rejected the connection. */
    record ConnectGateway(long id, String protocol, ShardDialer.Origin origin)
            implements GatewayRequest, ShardRequest<Boolean> {

        @Override
        public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
            shard.service(TunnelAcceptor.class).open(this, client, callback);
        }
    }

    /** Completes once the adapter has read the bytes, or with false if the tunnel has ended. */
    record SendFromGateway(long id, byte[] bytes) implements GatewayRequest, ShardRequest<Boolean> {

        @Override
        public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
            shard.service(TunnelAcceptor.class).at(id, client, callback, false, (end, done) -> end.offer(bytes, done));
        }
    }

    /** Waits for the adapter's next bytes. The result is empty if the tunnel has ended. */
    record ReceiveAtGateway(long id) implements GatewayRequest, ShardRequest<byte[]> {

        @Override
        public void execute(LocalShard shard, Client client, Callback<byte[]> callback) {
            shard.service(TunnelAcceptor.class).at(id, client, callback, TunnelEnd.NO_BYTES, LeaderEnd::poll);
        }
    }

    record DisconnectGateway(long id) implements GatewayRequest, ShardRequest<Boolean> {

        @Override
        public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
            shard.service(TunnelAcceptor.class).at(id, client, callback, false, (end, done) -> {
                var unused = end.close();
                done.accept(true);
            });
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }
}
