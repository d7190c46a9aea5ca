package io.ternmq.grpc.gateway;

import apache.rocketmq.v2.Code;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.util.AttributeKey;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.call.GrpcConnection;
import io.ternmq.node.ShardRouter;
import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.net.ProxyProtocol;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC channels of one client connection to the shards. Each client has its own, because the shards keep limits and
 * leases by connection. Confined to the client's event loop.
 */
final class ShardChannels {

    /** The heap estimate of a channel with its HTTP/2 connection. */
    private static final int CHANNEL_BYTES = 32 * 1024;

    /** A placeholder address that names the tunnels in gRPC's error messages; nothing connects to it. */
    private static final InetSocketAddress LEADER = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private static final AttributeKey<ShardChannels> KEY = AttributeKey.valueOf(ShardChannels.class, "channels");

    private final ShardDialer dialer;
    private final Channel client;
    private final MemoryLimit.Share memory;
    private final @Nullable ManagedChannel[] channels;

    private ShardChannels(ShardDialer dialer, Channel client, MemoryLimit.Share memory) {
        this.memory = memory;
        this.dialer = dialer;
        this.client = client;
        this.channels = new ManagedChannel[ShardRouter.SHARDS_MAX];
    }

    static ShardChannels of(GrpcConnection connection, ShardDialer dialer) {
        Channel client = connection.channel();
        ShardChannels known = client.attr(KEY).get();
        if (known != null) {
            return known;
        }
        var created = new ShardChannels(dialer, client, connection.memory());
        client.attr(KEY).set(created);
        var _ = client.closeFuture()
                .addListener(
                        closed -> IntStream.range(0, created.channels.length).forEach(created::close));
        return created;
    }

    /** @throws CallRejectedException if there is no memory for a new channel, or the client has disconnected */
    <Q, R> ClientCall<Q, R> newCall(int shard, MethodDescriptor<Q, R> method) {
        ManagedChannel channel = channels[shard];
        // Replace a failed channel, which would reject calls until its backoff ends. A new channel waits for the next
        // leader instead.
        if (channel == null || channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            close(shard);
            channel = open(shard);
            channels[shard] = channel;
        }
        return channel.newCall(method, CallOptions.DEFAULT);
    }

    private ManagedChannel open(int shard) {
        String rejectionReason = client.isActive()
                ? dialer.memory().chargeConnection(ProxyProtocol.owner(client), CHANNEL_BYTES)
                : "the client has disconnected";
        if (rejectionReason != null) {
            throw new CallRejectedException(Code.TOO_MANY_REQUESTS, rejectionReason);
        }
        return NettyChannelBuilder.forAddress(LEADER)
                .channelFactory(() -> dialer.newTunnel(client, memory, shard, GrpcGateway.PROTOCOL, ""))
                .eventLoopGroup(client.eventLoop())
                .withOption(ChannelOption.ALLOCATOR, client.alloc())
                .executor(client.eventLoop())
                .usePlaintext()
                .disableRetry()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    private void close(int shard) {
        ManagedChannel channel = channels[shard];
        if (channel != null) {
            channels[shard] = null;
            channel.shutdownNow();
            dialer.memory().releaseConnection(ProxyProtocol.owner(client), CHANNEL_BYTES);
        }
    }
}
