package io.ternmq.client.wire;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.ternmq.protocol.remoting.RemotingFrame;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards the events of one channel to its connection. */
final class ConnectionHandler extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

    private final ServerConnection serverConnection;
    private @Nullable Throwable cause;

    ConnectionHandler(ServerConnection serverConnection) {
        this.serverConnection = serverConnection;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (ctx.pipeline().get(SslHandler.class) == null) {
            serverConnection.connected(ctx.channel());
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                serverConnection.connected(ctx.channel());
            } else {
                cause = handshakeFailure(handshake.cause());
                var _ = ctx.close();
            }
        }
    }

    /**
     * Returns the failure as an SSLException. A server that does not speak TLS closes the connection without a TLS
     * alert, so the original failure may be of another type.
     */
    private static SSLException handshakeFailure(Throwable cause) {
        return cause instanceof SSLException ssl
                ? ssl
                : new SSLException("connection closed during the TLS handshake", cause);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        serverConnection.received((RemotingFrame) message);
    }

    /** Netty also calls this when only part of a frame has been read. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        serverConnection.onReadComplete();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        serverConnection.writabilityChanged(ctx.channel());
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        serverConnection.disconnected(ctx.channel(), cause);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
        if (cause == null) {
            cause = failure;
        }
        LOG.debug("Error on the {}", serverConnection, failure);
        var _ = ctx.close();
    }
}
