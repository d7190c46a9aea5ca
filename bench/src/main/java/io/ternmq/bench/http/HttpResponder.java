package io.ternmq.bench.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.ternmq.bench.measure.Options;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Responds to every request immediately with the same bytes, so that only the client and the network are measured. */
public final class HttpResponder {
    private static final ByteBuf RESPONSE = Unpooled.unreleasableBuffer(Unpooled.copiedBuffer(
            "HTTP/1.1 201 Created\r\ncontent-length: 85\r\n\r\n" + "x".repeat(85), StandardCharsets.US_ASCII));

    private final int port;
    private final PrintStream out;

    /** @param options {@code --port 8088} */
    public HttpResponder(Options options, PrintStream out) {
        this.port = options.count("port", 8_088);
        this.out = out;
        options.rejectUnknown();
    }

    /** Serves until the process is stopped. */
    // NioEventLoopGroup is deprecated, but the Netty version that RocketMQ's client uses lacks its replacement
    @SuppressWarnings("deprecation")
    public int run() throws InterruptedException {
        Channel server = new ServerBootstrap()
                .group(new NioEventLoopGroup(1))
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel accepted) {
                        accepted.pipeline().addLast(new HttpMessages(), new SimpleChannelInboundHandler<String>() {
                            @Override
                            protected void channelRead0(ChannelHandlerContext ctx, String request) {
                                var unused = ctx.writeAndFlush(RESPONSE.duplicate());
                            }
                        });
                    }
                })
                .bind("127.0.0.1", port)
                .sync()
                .channel();
        out.println("{\"port\":" + port + "}");
        out.flush();
        server.closeFuture().sync();
        return 0;
    }
}
