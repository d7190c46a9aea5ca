package io.ternmq.remoting.connection;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RemotingFrameDecoder;
import io.ternmq.protocol.remoting.RemotingFrameEncoder;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Handles requests that only the metadata shard can serve. Other shards forward the request unchanged, including its
 * signature, and relay the response. Each forwarded request opens a new connection, because these admin requests are
 * rare.
 */
public final class MetadataShardForwarder implements RemotingHandler {
    private static final int CONNECT_MS_MAX = 2_000;
    private static final long RESPONSE_TIMEOUT_MS = 15_000;

    private final Supplier<Optional<PeerShard>> metadataShard;
    private final Supplier<Optional<SslContext>> tls;
    private final RemotingHandler localHandler;

    /**
     * Creates the handler.
     *
     * @param metadataShard supplies the metadata shard; empty if this is the metadata shard
     * @param tls supplies the TLS context for forwarding; empty for plaintext
     * @param localHandler the handler to use on the metadata shard
     */
    public MetadataShardForwarder(
            Supplier<Optional<PeerShard>> metadataShard,
            Supplier<Optional<SslContext>> tls,
            RemotingHandler localHandler) {
        this.metadataShard = metadataShard;
        this.tls = tls;
        this.localHandler = localHandler;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        Optional<PeerShard> shard = metadataShard.get();
        if (shard.isEmpty()) {
            localHandler.handle(exchange, request);
            return;
        }
        String address = shard.get().address();
        int colon = address.lastIndexOf(':');
        LoopContext loop = exchange.connection().loop();
        Optional<SslContext> encryption = tls.get();
        ByteBuf copy = copyOf(exchange, request);
        new Bootstrap()
                .group(loop.loop())
                .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MS_MAX)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        encryption.ifPresent(
                                context -> channel.pipeline().addLast(context.newHandler(channel.alloc())));
                        channel.pipeline()
                                .addLast(
                                        new ReadTimeoutHandler(RESPONSE_TIMEOUT_MS, TimeUnit.MILLISECONDS),
                                        new RemotingFrameDecoder(
                                                loop.admission().limits().wire()),
                                        new ResponseRelay(exchange, address));
                    }
                })
                .connect(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)))
                .addListener((ChannelFutureListener) connected -> {
                    if (connected.isSuccess()) {
                        var unused = connected.channel().writeAndFlush(copy);
                    } else {
                        copy.release();
                        respondUnreachable(exchange, address);
                    }
                });
    }

    private static ByteBuf copyOf(Exchange exchange, RemotingFrame request) {
        RemotingFrameEncoder encoder =
                exchange.connection().loop().encoder().beginRequest(request.format(), request.opaque(), request.code());
        for (int i = 0; i < request.fieldCount(); i++) {
            encoder.field(request.fieldName(i), request.fieldValue(i));
        }
        ByteBuf copy = exchange.connection().allocate(request.body().readableBytes());
        encoder.end(copy, request.body().readableBytes());
        return copy.writeBytes(
                request.body(), request.body().readerIndex(), request.body().readableBytes());
    }

    private static void respondUnreachable(Exchange exchange, String address) {
        exchange.respondIfOpen(
                ResponseCode.SYSTEM_BUSY,
                "the metadata shard does not respond at " + address
                        + ", and no other shard can serve this request; try again later");
        exchange.connection().loop().scheduleDrain();
    }

    /** Relays the single response to the client. */
    private static final class ResponseRelay extends ChannelInboundHandlerAdapter {
        private final Exchange exchange;
        private final String address;

        ResponseRelay(Exchange exchange, String address) {
            this.exchange = exchange;
            this.address = address;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            RemotingFrame response = (RemotingFrame) message;
            try {
                RemotingFrameEncoder encoder = exchange.begin(response.code(), response.remark());
                for (int i = 0; i < response.fieldCount(); i++) {
                    encoder.field(response.fieldName(i), response.fieldValue(i));
                }
                exchange.end(response.body().retain());
                exchange.connection().loop().scheduleDrain();
            } finally {
                response.release();
                var unused = context.close();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            respondUnreachable(exchange, address);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var unused = context.close();
        }
    }
}
