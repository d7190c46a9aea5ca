package io.ternmq.grpc;

import static io.ternmq.grpc.GrpcFixture.message;
import static io.ternmq.grpc.GrpcFixture.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.MessagingServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader that steps down closes its connections as soon as the server has retired. */
@Tag("slow")
class RetirementTest {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final NioSocketChannel socket = new NioSocketChannel();

    @TempDir
    private Path folder;

    /** Delays everything that the server sends, until it is removed from the pipeline. */
    private static final class InboundDelay extends ChannelInboundHandlerAdapter {
        private final List<Object> delayed = new ArrayList<>();

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            delayed.add(bytes);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            delayed.forEach(context::fireChannelRead);
            context.fireChannelReadComplete();
        }
    }

    @AfterEach
    void stopLoop() {
        loop.shutdownGracefully(0, 1, TimeUnit.MINUTES).syncUninterruptibly();
    }

    @Test
    void aSendThatArrivesAfterRetirementIsRejectedAndNotStored() {
        try (var fixture = new GrpcFixture(folder)) {
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", fixture.port())
                    .eventLoopGroup(loop)
                    .channelFactory(() -> socket)
                    .usePlaintext()
                    .build();
            var client = MessagingServiceGrpc.newFutureStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(GrpcFixture.headers("producer")));
            assertThat(client.sendMessage(send(message("before")))).succeedsWithin(1, TimeUnit.MINUTES);
            var goAwayDelay = new InboundDelay();
            loop.submit(() -> socket.pipeline().addFirst(goAwayDelay)).syncUninterruptibly();
            await().until(fixture.server()::retire);

            var late = client.sendMessage(send(message("late")));
            loop.execute(() -> socket.pipeline().remove(goAwayDelay));

            assertThatThrownBy(() -> late.get(1, TimeUnit.MINUTES))
                    .satisfies(failure ->
                            assertThat(Status.fromThrowable(failure).getCode()).isEqualTo(Status.Code.UNAVAILABLE))
                    .hasMessageContaining("no longer the leader");
            channel.shutdownNow();
            fixture.server().resign();
            fixture.serve();
            assertThat(GrpcFixture.messages(fixture.client()
                            .receiveMessage(GrpcFixture.receive().build())))
                    .extracting(stored -> stored.getBody().toStringUtf8())
                    .containsExactly("before");
        }
    }
}
