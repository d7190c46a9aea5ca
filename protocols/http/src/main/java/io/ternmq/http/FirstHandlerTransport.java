package io.ternmq.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.ternmq.protocol.net.NioListener;
import io.ternmq.protocol.net.ProxyProtocol;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.transport.Transport;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The Vert.x NIO transport, extended to put a custom handler at the front of each new pipeline, so that the handler
 * sees the connection's first byte. Vert.x has no hook for adding such a handler, and reads the first bytes itself to
 * detect the HTTP version.
 */
final class FirstHandlerTransport extends NioTransport implements Transport {
    private final HttpGate gate;
    private final ProxyProtocol proxyProtocol;
    private final Predicate<Channel> admission;
    private final Function<Channel, ChannelHandler> handlers;

    /**
     * @param gate is asked first, and may divert a new connection to another node
     * @param admission decides whether a new connection is accepted; rejected ones are closed immediately
     * @param handlers creates the first handler of a connection
     */
    FirstHandlerTransport(
            HttpGate gate,
            ProxyProtocol proxyProtocol,
            Predicate<Channel> admission,
            Function<Channel, ChannelHandler> handlers) {
        this.gate = gate;
        this.proxyProtocol = proxyProtocol;
        this.admission = admission;
        this.handlers = handlers;
    }

    @Override
    public String name() {
        return "nio";
    }

    @Override
    public boolean available() {
        return true;
    }

    @Override
    public @Nullable Throwable unavailabilityCause() {
        return null;
    }

    @Override
    public io.vertx.core.spi.transport.Transport implementation() {
        return this;
    }

    @Override
    public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean isDomainSocket) {
        return isDomainSocket ? super.serverChannelFactory(true) : NioListener::new;
    }

    @Override
    public void configure(TcpConfig options, boolean isDomainSocket, ServerBootstrap bootstrap) {
        super.configure(options, isDomainSocket, bootstrap);
        bootstrap.handler(new Acceptor());
    }

    /** Intercepts new connections before Vert.x sees them. */
    @Sharable
    private final class Acceptor extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            Channel connection = (Channel) message;
            if (gate.divert(connection, ctx.channel().eventLoop())) {
                return;
            }
            if (!admission.test(connection)) {
                connection.unsafe().closeForcibly(); // the channel has no event loop yet
                return;
            }
            proxyProtocol.install(connection);
            connection.pipeline().addLast(handlers.apply(connection), new UpgradeFilter.Installer());
            ctx.fireChannelRead(message);
        }
    }
}
