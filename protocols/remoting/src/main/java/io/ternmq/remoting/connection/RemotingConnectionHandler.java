package io.ternmq.remoting.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.net.ConnectionLimit;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.protocol.remoting.MalformedFrameException;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RemotingFrameDecoder;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last handler of a connection's pipeline: receives frames, enforces limits and reports disconnects. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write or close surfaces as a closed connection.
public final class RemotingConnectionHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingConnectionHandler.class);

    private final LoopContext loop;
    private final RemotingFrameDecoder decoder;

    private final RateLimitedLog warnings;
    private @Nullable RemotingConnection connection;
    private long unparsedBytes;

    /** @param decoder the decoder that precedes this handler in the pipeline */
    public RemotingConnectionHandler(LoopContext loop, RemotingFrameDecoder decoder, RateLimitedLog warnings) {
        this.loop = loop;
        this.decoder = decoder;

        this.warnings = warnings;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        HostAddress peer = HostAddress.of((InetSocketAddress) ctx.channel().remoteAddress());
        if (!loop.admission().admitConnection(ctx.channel())) {
            ctx.close();
            return;
        }
        connection = new RemotingConnection(ctx.channel(), loop, peer, this::received);
        loop.opened(connection);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        channelInactive(ctx);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (connection != null) {
            var _ = loop.admission().resizeUnparsed(connection.sender(), unparsedBytes, 0);
            ConnectionLimit.release(ctx.channel());
            loop.closed(connection);
            connection.closed();
            loop.messaging().members(loop.shard()).leaveAll(connection.member());
            connection = null;
            loop.scheduleDrain(); // The last bytes before an abrupt disconnect may have contained a request.
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        RemotingFrame frame = (RemotingFrame) message;
        try {
            if (connection != null) {
                connection.receiveInOrder(frame);
            }
        } finally {
            frame.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        long unparsedNow = decoder.unparsedBytes();
        if (unparsedNow != unparsedBytes && connection != null) {
            connection.markActive();
            if (loop.admission().resizeUnparsed(connection.sender(), unparsedBytes, unparsedNow)) {
                unparsedBytes = unparsedNow;
            } else {
                ctx.close();
            }
        }
        loop.scheduleDrain();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ProxyProtocol.ClientReported reported && connection != null) {
            connection.setPeer(HostAddress.of(reported.address()));
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (connection != null) {
            connection.writabilityChanged();
            loop.drain();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        closeAfter(cause, ctx.channel(), warnings);
    }

    /** Logs the failure of a client's connection, and closes it. */
    public static void closeAfter(Throwable cause, Channel channel, RateLimitedLog warnings) {
        switch (cause) {
            case MalformedFrameException _ ->
                warnings.warn(
                        "garbage",
                        "Closed connection from " + channel.remoteAddress() + ": " + cause.getMessage()
                                + ". This port is for TernMQ's and RocketMQ's remoting clients; is the client configured with the right one?");
            case DecoderException _
            when cause.getCause() instanceof SSLException handshake ->
                warnings.warn(
                        "TLS", "Closed connection from " + channel.remoteAddress() + ": " + handshake.getMessage());
            case IOException _ -> LOG.debug("{} disconnected: {}", channel.remoteAddress(), cause.getMessage());
            default -> LOG.warn("Closed connection from {} after an unexpected error", channel.remoteAddress(), cause);
        }
        channel.close();
    }

    /** Returns the rejection of a frame whose body was too large to be read. */
    public static RejectedException tooLarge(RemotingFrame frame) {
        return new RejectedException(
                ErrorCode.TOO_LARGE,
                "body: " + frame.skippedBytes() + " bytes (expected: at most " + MessageRecordLayout.BODY_BYTES_MAX
                        + ")");
    }

    private void received(RemotingConnection from, RemotingFrame frame) {
        from.markActive();
        if (frame.isResponse()) {
            from.onResponse(frame);
            return;
        }
        from.setFollowsGoAway(GoAwayHandler.isFollowedBy(frame));
        int bodyBytes = frame.body().readableBytes();
        boolean fits = loop.admission().admitRequest(from.sender(), bodyBytes);
        int heldBytes = fits ? bodyBytes : 0;
        Exchange exchange = new Exchange(from, frame, heldBytes);
        from.requestStarted(exchange, heldBytes);
        boolean isOfClient = !FencedRequests.serves(frame);
        if (isOfClient) {
            from.markAsClient();
        }
        if (isOfClient && loop.messaging().node().siteGate().isClosed()) {
            FencedRequests.sendAway(exchange);
        } else if (frame.skippedBytes() > 0) {
            from.hit(LimitKind.MESSAGE_SIZE);
            exchange.reject(tooLarge(frame));
        } else if (fits) {
            loop.dispatcher().dispatch(exchange, frame);
        } else {
            exchange.respond(ResponseCode.SYSTEM_BUSY, "too many requests in flight, try again later");
        }
    }
}
