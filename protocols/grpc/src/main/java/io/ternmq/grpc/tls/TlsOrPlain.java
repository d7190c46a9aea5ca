package io.ternmq.grpc.tls;

import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;
import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.tls.TlsInitializer;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves TLS and plaintext on one port, chosen by the client's first byte. gRPC's public API allows only TLS or only
 * plaintext on a port, so this class uses three of gRPC's {@code Internal…} classes.
 */
public final class TlsOrPlain implements InternalProtocolNegotiator.ProtocolNegotiator {
    /** The content type (first byte) of a TLS handshake record. */
    private static final int TLS_HANDSHAKE = 22;

    private final Supplier<SslContext> context;
    private final InternalProtocolNegotiator.ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();
    private final Function<Channel, Attributes> connectionAttributes;

    private final boolean isTlsRequired;
    private final TlsInitializer preparation;
    private @Nullable SslContext usedContext;
    private InternalProtocolNegotiator.@Nullable ProtocolNegotiator tls;

    /**
     * @param context supplies the context for each TLS connection
     * @param isTlsRequired whether plaintext connections are closed
     * @param backgroundExecutor runs slow work off the event loops
     * @param connectionAttributes creates the attributes of a new connection
     */
    public TlsOrPlain(
            Supplier<SslContext> context,
            boolean isTlsRequired,
            Executor backgroundExecutor,
            Function<Channel, Attributes> connectionAttributes) {
        this.context = context;
        this.isTlsRequired = isTlsRequired;
        this.connectionAttributes = connectionAttributes;
        this.preparation = new TlsInitializer(this::tls, backgroundExecutor);
        if (isTlsRequired) {
            preparation.begin();
        }
    }

    @Override
    public AsciiString scheme() {
        return plain.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpcHandler) {
        return new ProtocolDetector(grpcHandler);
    }

    @Override
    public void close() {
        plain.close();
    }

    private synchronized InternalProtocolNegotiator.ProtocolNegotiator tls() {
        SslContext now = context.get();
        InternalProtocolNegotiator.ProtocolNegotiator known = tls;
        if (known == null || !now.equals(usedContext)) {
            known = InternalProtocolNegotiators.serverTls(now);
            tls = known;
            usedContext = now;
        }
        return known;
    }

    /** Waits for the first byte, then replaces itself with the TLS or plaintext handler. */
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on the result of closing.
    private final class ProtocolDetector extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler grpcHandler;
        private ProtocolNegotiationEvent negotiationEvent = InternalProtocolNegotiationEvent.getDefault();

        ProtocolDetector(GrpcHttp2ConnectionHandler grpcHandler) {
            this.grpcHandler = grpcHandler;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
            if (event instanceof ProtocolNegotiationEvent negotiation) {
                Attributes known = InternalProtocolNegotiationEvent.getAttributes(negotiation);
                negotiationEvent = InternalProtocolNegotiationEvent.withAttributes(
                        negotiation,
                        known.toBuilder()
                                .setAll(connectionAttributes.apply(context.channel()))
                                .build());
            } else {
                super.userEventTriggered(context, event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            boolean isTls = in.getUnsignedByte(in.readerIndex()) == TLS_HANDSHAKE;
            // The gateway has already terminated the client's TLS.
            if (!isTls && isTlsRequired && ShardDialer.Origin.of(context.channel()) == null) {
                in.skipBytes(in.readableBytes());
                context.close();
                return;
            }
            if (isTls && !preparation.ensureReady(context)) {
                return;
            }
            ChannelHandler next = (isTls ? tls() : plain).newHandler(grpcHandler);
            context.pipeline().addAfter(context.name(), null, next);
            context.fireUserEventTriggered(negotiationEvent);
            context.pipeline().remove(this);
        }
    }
}
