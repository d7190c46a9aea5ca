package io.ternmq.remoting.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.ternmq.protocol.remoting.HeaderFormat;
import io.ternmq.protocol.remoting.LanguageCode;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RemotingFrameDecoder;
import io.ternmq.protocol.remoting.RemotingFrameEncoder;
import io.ternmq.protocol.remoting.RemotingVersion;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Handles a connection's new requests while this node transfers the shard's leadership. RocketMQ's Java client answers
 * {@code GO_AWAY} by repeating the request on a new connection, which reaches the next leader, and does not count that
 * as a failure. Any other request is dropped, and its client retries when the connection closes.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write or close surfaces as a closed connection.
final class GoAwayHandler extends ChannelInboundHandlerAdapter {
    /** Long enough for a client that is sending to get the response. An idle client just sees the connection close. */
    private static final long LINGER_MS = 1_000;

    /**
     * Delays the close, because a client that has just got a response is about to send its next request. If RocketMQ's
     * client finds the connection closed at that moment, its other requests wait for their timeout instead of failing
     * at once.
     */
    private static final long CLOSE_DELAY_MS = 20;

    /** Kept small, because a connection that is waiting to be closed no longer counts toward any other limit. */
    private static final int UNPARSED_BYTES_MAX = 64 * 1024;

    private final RemotingConnection connection;
    private boolean hasDropped;
    private boolean isLingering;

    GoAwayHandler(RemotingConnection connection) {
        this.connection = connection;
    }

    /**
     * Returns whether the request comes from RocketMQ's Java client in a version that reconnects after {@code GO_AWAY}.
     * TernMQ's client reports the same language and version, but does not reconnect. The header format tells them
     * apart: TernMQ's client uses JSON headers only for TernMQ's own request codes.
     */
    static boolean isFollowedBy(RemotingFrame request) {
        return request.version() > RemotingVersion.V5_3_1
                && request.language() == LanguageCode.JAVA
                && request.format() == HeaderFormat.JSON
                && request.code() <= Short.MAX_VALUE;
    }

    /**
     * Ends the long polls and schedules the close. The close comes sooner if a request was dropped or the client does
     * not support {@code GO_AWAY}.
     */
    void linger(Channel channel, List<Exchange> polls) {
        polls.forEach(poll -> turnAway(channel, poll.opaque()));
        isLingering = true;
        closeLater(channel, hasDropped || !connection.followsGoAway() ? CLOSE_DELAY_MS : LINGER_MS);
    }

    private static void closeLater(Channel channel, long delayMs) {
        channel.eventLoop().schedule(() -> channel.close(), delayMs, TimeUnit.MILLISECONDS);
    }

    private void turnAway(Channel channel, int opaque) {
        if (connection.followsGoAway() && channel.isWritable()) {
            RemotingFrameEncoder encoder = connection.loop().encoder();
            encoder.beginResponse(HeaderFormat.JSON, opaque, ResponseCode.GO_AWAY, "the leader is changing");
            ByteBuf response = channel.alloc().buffer();
            encoder.end(response, 0);
            channel.writeAndFlush(response);
        } else {
            drop(channel);
        }
    }

    private void drop(Channel channel) {
        if (isLingering && !hasDropped) {
            closeLater(channel, CLOSE_DELAY_MS);
        }
        hasDropped = true;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        RemotingFrame frame = (RemotingFrame) message;
        if (frame.isResponse() && !isLingering) {
            ctx.fireChannelRead(frame);
            return;
        }
        frame.release();
        if (frame.isResponse() || frame.isOneway()) {
            drop(ctx.channel());
        } else {
            turnAway(ctx.channel(), frame.opaque());
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (isLingering && ctx.pipeline().get(RemotingFrameDecoder.class).unparsedBytes() > UNPARSED_BYTES_MAX) {
            ctx.close();
        }
        ctx.fireChannelReadComplete();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        RemotingConnectionHandler.closeAfter(
                cause, ctx.channel(), connection.loop().dispatcher().warnings());
    }
}
