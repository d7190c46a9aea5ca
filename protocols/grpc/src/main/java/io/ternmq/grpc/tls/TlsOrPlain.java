package io.ternmq.grpc.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.tls.TlsInitializer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves TLS and plaintext on one port, chosen by the client's first byte. gRPC allows only one of them on a port, so
 * it is configured for plaintext, and TLS ends in a handler before gRPC's own.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on the result of closing.
public final class TlsOrPlain {
    private static final Logger LOG = LoggerFactory.getLogger(TlsOrPlain.class);

    /** The content type (first byte) of a TLS handshake record. */
    private static final int TLS_HANDSHAKE = 22;

    private static final long NEGOTIATION_S_MAX = 120;

    private final Supplier<SslContext> contexts;
    private final boolean isTlsRequired;
    private final TlsInitializer preparation;

    /**
     * @param contexts supplies the context for each TLS connection
     * @param isTlsRequired whether plaintext connections are closed
     * @param backgroundExecutor runs slow work off the event loops
     */
    public TlsOrPlain(Supplier<SslContext> contexts, boolean isTlsRequired, Executor backgroundExecutor) {
        this.contexts = contexts;
        this.isTlsRequired = isTlsRequired;
        this.preparation = new TlsInitializer(
                () -> {
                    var _ = contexts.get();
                },
                backgroundExecutor);
        if (isTlsRequired) {
            preparation.begin();
        }
    }

    /** Call before gRPC adds its handlers to the connection. */
    public void install(Channel connection) {
        var negotiation = new Negotiation(connection);
        connection.pipeline().addLast(new ProtocolDetector(negotiation), negotiation);
    }

    /** Waits for the first byte, then removes itself or becomes the TLS handler. */
    private final class ProtocolDetector extends ByteToMessageDecoder {
        private final Negotiation negotiation;

        ProtocolDetector(Negotiation negotiation) {
            this.negotiation = negotiation;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.getUnsignedByte(in.readerIndex()) == TLS_HANDSHAKE) {
                if (preparation.ensureReady(context)) {
                    context.pipeline()
                            .addAfter(context.name(), null, contexts.get().newHandler(context.alloc()));
                    context.pipeline().remove(this);
                }
            } else if (isTlsRequired && ShardDialer.Origin.of(context.channel()) == null) {
                // A tunnel is exempt, because its gateway has already terminated the client's TLS.
                in.skipBytes(in.readableBytes());
                context.close();
            } else {
                context.pipeline().remove(negotiation).remove(this);
            }
        }
    }

    /** Holds back gRPC's first frames, which it writes at once, until the connection is ready for HTTP/2. */
    private static final class Negotiation extends ChannelDuplexHandler {
        private final Channel connection;
        private @Nullable PendingWriteQueue held;
        private @Nullable Future<?> timeout;
        private boolean hasFailed;

        Negotiation(Channel connection) {
            this.connection = connection;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            timeout = context.executor().schedule(() -> fail(context), NEGOTIATION_S_MAX, TimeUnit.SECONDS);
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            if (held == null) {
                held = new PendingWriteQueue(context);
            }
            held.add(message, promise);
        }

        /** Drops what a rejected client has sent after its handshake. */
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ReferenceCountUtil.release(message);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
                context.fireUserEventTriggered(event);
            } else if (handshake.isSuccess() && !hasFailed && speaksHttp2()) {
                context.pipeline().remove(this);
            } else {
                fail(context);
            }
        }

        private boolean speaksHttp2() {
            SslHandler tls = connection.pipeline().get(SslHandler.class);
            return tls != null && ApplicationProtocolNames.HTTP_2.equals(tls.applicationProtocol());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("Closing the connection from {} to the gRPC port", connection.remoteAddress(), cause);
            fail(context);
        }

        private void fail(ChannelHandlerContext context) {
            hasFailed = true;
            context.close();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            if (timeout != null) {
                timeout.cancel(false);
            }
            if (held == null) {
                return;
            }
            if (connection.isActive()) {
                held.removeAndWriteAll();
                context.flush();
            } else {
                held.removeAndFailAll(new ClosedChannelException());
            }
        }
    }
}
