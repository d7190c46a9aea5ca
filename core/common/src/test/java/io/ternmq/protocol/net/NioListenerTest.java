package io.ternmq.protocol.net;

import static org.awaitility.Awaitility.await;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NioListenerTest {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void aReadIsProgressBeforeTheKernelReportsTheSocketAsWritable() throws Exception {
        var accepted = new CompletableFuture<WriteProgress>();
        Channel listener = new ServerBootstrap()
                .group(loop)
                .channel(NioListener.class)
                .childHandler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelActive(ChannelHandlerContext context) {
                        var progress = new WriteProgress(context.channel());
                        progress.write(context, Unpooled.wrappedBuffer(new byte[32 << 20]), context.newPromise());
                        context.flush();
                        accepted.complete(progress);
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        try (var client = new Socket()) {
            client.setReceiveBufferSize(64 * 1024);
            client.connect(listener.localAddress());
            WriteProgress progress = accepted.get();
            Callable<Boolean> hasAdvanced =
                    () -> loop.submit(() -> progress.hasAdvanced(0)).get();
            await().until(() -> !hasAdvanced.call());

            client.getInputStream().skipNBytes(256 * 1024);

            await().until(hasAdvanced);
        }
    }
}
