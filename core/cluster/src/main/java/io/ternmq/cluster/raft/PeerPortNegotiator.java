package io.ternmq.cluster.raft;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.AdaptiveRecvByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPipeline;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * Lets append connections share the inter-node port with gRPC. They begin with {@link #PREFACE}, and then use the same
 * mutual TLS as gRPC. The gRPC server still owns them, and closes them when it stops.
 */
final class PeerPortNegotiator implements ProtocolNegotiator {
    /** The first byte of an append connection. Neither HTTP/2 nor TLS begins with this byte. */
    static final byte PREFACE = (byte) 0xA1;

    private static final long FIRST_BYTE_TIMEOUT_S = 120;
    private static final int READ_BYTES_MIN = 1024;
    private static final int READ_BYTES_MAX = 256 * 1024;

    private final @Nullable SslContext tls;
    private final ProtocolNegotiator grpc;
    private final Supplier<AppendReceiver> receivers;

    private PeerPortNegotiator(@Nullable SslContext tls, Supplier<AppendReceiver> receivers) {
        this.tls = tls;
        this.grpc = tls == null
                ? InternalProtocolNegotiators.serverPlaintext()
                : InternalProtocolNegotiators.serverTls(tls);
        this.receivers = receivers;
    }

    /** @param tls null without inter-node TLS */
    static NettyServerBuilder install(
            NettyServerBuilder server, @Nullable SslContext tls, Supplier<AppendReceiver> receivers) {
        // gRPC would close an append connection for not finishing the HTTP/2 handshake. The first byte and the TLS
        // handshake have timeouts of their own.
        return server.protocolNegotiator(new PeerPortNegotiator(tls, receivers))
                .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS);
    }

    @Override
    public AsciiString scheme() {
        return grpc.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler handler) {
        return new FirstByte(handler);
    }

    @Override
    public void close() {
        grpc.close();
    }

    private final class FirstByte extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler handler;
        private @Nullable Object start;
        private @Nullable Future<?> timeout;

        FirstByte(GrpcHttp2ConnectionHandler handler) {
            this.handler = handler;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            timeout = context.executor().schedule(() -> close(context), FIRST_BYTE_TIMEOUT_S, TimeUnit.SECONDS);
        }

        private static void close(ChannelHandlerContext context) {
            var unused = context.close();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            if (timeout != null) {
                timeout.cancel(false);
            }
        }

        /** Holds back the event that starts gRPC's negotiation. */
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ProtocolNegotiationEvent) {
                start = event;
            } else {
                context.fireUserEventTriggered(event);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var bytes = (ByteBuf) message;
            if (!bytes.isReadable()) {
                bytes.release();
                return;
            }
            if (bytes.getByte(bytes.readerIndex()) == PREFACE) {
                bytes.skipBytes(1);
                acceptAppends(context);
            } else {
                context.pipeline().addAfter(context.name(), null, grpc.newHandler(handler));
                context.fireUserEventTriggered(start);
            }
            context.fireChannelRead(bytes);
            context.pipeline().remove(this);
        }

        private void acceptAppends(ChannelHandlerContext context) {
            context.channel()
                    .config()
                    .setRecvByteBufAllocator(
                            new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, READ_BYTES_MIN, READ_BYTES_MAX));
            ChannelPipeline pipeline = context.pipeline();
            String last = context.name();
            if (tls != null) {
                pipeline.addAfter(last, "tls", tls.newHandler(context.alloc()));
                last = "tls";
            }
            pipeline.addAfter(last, null, receivers.get());
        }
    }
}
