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
import io.ternmq.broker.access.OtherShard;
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
public final class FirstShardRequests implements RequestHandler {
    private static final int CONNECT_MS_MAX = 2_000;
    private static final long ANSWER_MS_MAX = 15_000;

    private final Supplier<Optional<OtherShard>> first;
    private final Supplier<Optional<SslContext>> tls;
    private final RequestHandler own;

    /**
     * Creates the handler.
     *
     * @param first supplies the metadata shard; empty if this is the metadata shard
     * @param tls supplies the TLS context for forwarding; empty for plaintext
     * @param own the handler to use on the metadata shard
     */
    public FirstShardRequests(
            Supplier<Optional<OtherShard>> first, Supplier<Optional<SslContext>> tls, RequestHandler own) {
        this.first = first;
        this.tls = tls;
        this.own = own;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        Optional<OtherShard> shard = first.get();
        if (shard.isEmpty()) {
            own.handle(exchange, request);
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
                                        new ReadTimeoutHandler(ANSWER_MS_MAX, TimeUnit.MILLISECONDS),
                                        new RemotingFrameDecoder(
                                                loop.admission().limits().wire()),
                                        new Answer(exchange, address));
                    }
                })
                .connect(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)))
                .addListener((ChannelFutureListener) connected -> {
                    if (connected.isSuccess()) {
                        var unused = connected.channel().writeAndFlush(copy);
                    } else {
                        copy.release();
                        silent(exchange, address);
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

    private static void silent(Exchange exchange, String address) {
        exchange.answerIfOpen(
                ResponseCode.SYSTEM_BUSY,
                "the metadata shard does not respond at " + address
                        + ", and no other shard can serve this request; try again later");
        exchange.connection().loop().settleSoon();
    }

    /** Relays the single response to the client. */
    private static final class Answer extends ChannelInboundHandlerAdapter {
        private final Exchange exchange;
        private final String address;

        Answer(Exchange exchange, String address) {
            this.exchange = exchange;
            this.address = address;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            RemotingFrame answer = (RemotingFrame) message;
            try {
                RemotingFrameEncoder encoder = exchange.begin(answer.code(), answer.remark());
                for (int i = 0; i < answer.fieldCount(); i++) {
                    encoder.field(answer.fieldName(i), answer.fieldValue(i));
                }
                exchange.end(answer.body().retain());
                exchange.connection().loop().settleSoon();
            } finally {
                answer.release();
                var unused = context.close();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            silent(exchange, address);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var unused = context.close();
        }
    }
}
