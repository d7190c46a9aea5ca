package io.ternmq.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.transport.Transport;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The framework's usual way to sockets, but for a handler of our own that stands first in each new connection and so sees its first
 * byte. The framework has no place for one: by its first bytes it finds out which version of HTTP a client speaks.
 */
final class FirstHandlerTransport extends NioTransport implements Transport {
    private final Acceptor acceptor;

    /**
     * @param admission says whether a new connection is served; others are closed at once
     * @param handlers makes the first handler of a connection
     */
    FirstHandlerTransport(Predicate<Channel> admission, Function<Channel, ChannelHandler> handlers) {
        this.acceptor = new Acceptor(admission, handlers);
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
    public void configure(TcpConfig options, boolean isDomainSocket, ServerBootstrap bootstrap) {
        super.configure(options, isDomainSocket, bootstrap);
        bootstrap.handler(acceptor);
    }

    /** Sees new connections before the framework does. */
    @Sharable
    private static final class Acceptor extends ChannelInboundHandlerAdapter {
        private final Predicate<Channel> admission;
        private final Function<Channel, ChannelHandler> handlers;

        Acceptor(Predicate<Channel> admission, Function<Channel, ChannelHandler> handlers) {
            this.admission = admission;
            this.handlers = handlers;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            Channel connection = (Channel) message;
            if (!admission.test(connection)) {
                connection.unsafe().closeForcibly(); // it has no event loop yet
                return;
            }
            connection.pipeline().addLast(handlers.apply(connection));
            ctx.fireChannelRead(message);
        }
    }
}
