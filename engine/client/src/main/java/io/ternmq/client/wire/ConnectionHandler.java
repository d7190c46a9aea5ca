package io.ternmq.client.wire;

import io.netty.channel.ChannelFuture;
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

    private final Connection connection;
    private @Nullable Throwable cause;

    ConnectionHandler(Connection connection) {
        this.connection = connection;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (ctx.pipeline().get(SslHandler.class) == null) {
            connection.connected(ctx.channel());
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                connection.connected(ctx.channel());
            } else {
                cause = refusal(handshake.cause());
                ChannelFuture unused = ctx.close();
            }
        }
    }

    /** A plaintext server just closes the connection, without a TLS alert. */
    private static SSLException refusal(Throwable cause) {
        return cause instanceof SSLException told ? told : new SSLException("connection closed during the TLS handshake", cause);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        connection.received((RemotingFrame) message);
    }

    /** Also fires after a partial frame. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        connection.readSome();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        connection.writabilityChanged(ctx.channel());
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        connection.disconnected(ctx.channel(), cause);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
        if (cause == null) {
            cause = failure;
        }
        LOG.debug("Error on the {}", connection, failure);
        ChannelFuture unused = ctx.close();
    }
}
