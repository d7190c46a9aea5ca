package io.ternmq.cluster.rpc;

import io.ternmq.cluster.config.NodeIdentity;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelDuplexHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPromise;
import org.apache.ratis.thirdparty.io.netty.channel.PendingWriteQueue;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OptionalSslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/**
 * Lets the inter-node port accept both TLS and plain text, while a running cluster turns TLS on or off. gRPC allows only
 * one of them, so it is configured for plain text, and TLS ends in a handler before its own.
 */
final class OptionalTls {
    private final SslContext tls;

    OptionalTls(NodeIdentity identity) {
        this.tls = GrpcUtil.buildSslContextForServer(identity.tls());
    }

    void addTo(Channel peer) {
        peer.pipeline().addLast(new OptionalSslHandler(tls), new HeldWrites());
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
