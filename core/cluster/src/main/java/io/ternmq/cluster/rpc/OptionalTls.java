package io.ternmq.cluster.rpc;

import io.ternmq.cluster.config.NodeIdentity;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelDuplexHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPromise;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.PendingWriteQueue;
import org.apache.ratis.thirdparty.io.netty.channel.ServerChannel;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OptionalSslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Lets the inter-node port accept both TLS and plain text, while a running cluster turns TLS on or off. gRPC allows only
 * one of them, so it is configured for plain text, and TLS ends in a handler before its own.
 */
public final class OptionalTls {
    /** gRPC accepts a channel factory only together with event loops. */
    private static final EventLoopGroup LOOPS =
            new NioEventLoopGroup(0, new DefaultThreadFactory("tern-peer-io", true));

    private OptionalTls() {}

    /** Configures the gRPC server that is built with these parameters. */
    public static void register(Parameters parameters, NodeIdentity identity) {
        SslContext tls = GrpcUtil.buildSslContextForServer(identity.tls());
        GrpcServices.Customizer others = GrpcConfigKeys.Server.servicesCustomizer(parameters);
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, types) -> others.customize(builder, types)
                        .sslContext(null)
                        .bossEventLoopGroup(LOOPS)
                        .workerEventLoopGroup(LOOPS)
                        .channelFactory(() -> newListener(tls)));
    }

    private static ServerChannel newListener(SslContext tls) {
        var listener = new NioServerSocketChannel();
        listener.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                var peer = (Channel) accepted;
                peer.pipeline().addLast(new OptionalSslHandler(tls), new HeldWrites());
                context.fireChannelRead(peer);
            }
        });
        return listener;
    }

    /** Holds back gRPC's first frames, which it writes at once, until the peer's preface has arrived. */
    private static final class HeldWrites extends ChannelDuplexHandler {
        private @Nullable PendingWriteQueue held;

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            held = held == null ? new PendingWriteQueue(context) : held;
            held.add(message, promise);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            context.pipeline().remove(this);
            context.fireChannelRead(message);
        }

        /** gRPC would close the connection only after a last frame, which this handler never lets pass. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failedHandshake) {
            var _ = context.close();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            if (held != null) {
                var _ = held.removeAndWriteAll();
                context.flush();
            }
        }
    }
}
