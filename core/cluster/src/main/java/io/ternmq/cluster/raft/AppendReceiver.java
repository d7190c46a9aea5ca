package io.ternmq.cluster.raft;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower's end of an append connection. Passes the requests to Ratis and sends the responses, both in order. A
 * request that fails closes the connection, and the leader sends it again.
 */
final class AppendReceiver extends ProtoFrames {
    private static final Logger LOG = LoggerFactory.getLogger(AppendReceiver.class);

    /** Reading pauses while this many requests wait for Ratis. */
    static final int QUEUED_COUNT_MAX = 2;

    @FunctionalInterface
    interface Follower {
        /** May block. */
        CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException;
    }

    private final Follower follower;
    private final Executor serial;
    private final AtomicInteger queuedCount = new AtomicInteger();
    /** Confined to the executor. */
    private CompletableFuture<?> lastResponse = CompletableFuture.completedFuture(null);

    /** @param serial runs one task at a time, in order, off the event loop */
    AppendReceiver(Follower follower, Executor serial) {
        this.follower = follower;
        this.serial = serial;
    }

    /** Greets the leader with an empty frame. With TLS, that frame leaves only after the handshake. */
    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        var unused = context.writeAndFlush(Unpooled.copyInt(0));
    }

    @Override
    void onFrame(ChannelHandlerContext context, byte[] bytes, int count) throws IOException {
        AppendEntriesRequestProto request = AppendEntriesRequestProto.parser().parseFrom(bytes, 0, count);
        if (queuedCount.incrementAndGet() >= QUEUED_COUNT_MAX) {
            adjustReading(context);
        }
        serial.execute(() -> {
            append(context, request);
            if (queuedCount.getAndDecrement() == QUEUED_COUNT_MAX) {
                context.executor().execute(() -> adjustReading(context));
            }
        });
    }

    private void adjustReading(ChannelHandlerContext context) {
        context.channel().config().setAutoRead(queuedCount.get() < QUEUED_COUNT_MAX);
    }

    private void append(ChannelHandlerContext context, AppendEntriesRequestProto request) {
        if (lastResponse.isCompletedExceptionally()) {
            return;
        }
        CompletableFuture<AppendEntriesReplyProto> response;
        try {
            response = follower.append(request);
        } catch (IOException | RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        lastResponse = response.thenAcceptBoth(lastResponse, (reply, earlier) -> {
                    var unused = context.writeAndFlush(encode(context.alloc(), reply));
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        onFailure(context, failure);
                        var unused = context.close();
                    }
                });
    }

    /**
     * Logs only at debug level, because Ratis logs why it rejects a request and the leader logs the lost connection.
     */
    @Override
    void onFailure(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("Closing the append connection from {}", context.channel().remoteAddress(), cause);
    }

    /** Drops all events, because the next handler in the pipeline expects a gRPC handshake. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {}
}
