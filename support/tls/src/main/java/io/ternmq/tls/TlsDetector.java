package io.ternmq.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Serves TLS and plain text on one port. A client whose first byte starts a TLS handshake gets TLS. Any other client
 * gets plain text, unless TLS is required. Neither an HTTP request nor a RocketMQ frame starts with that byte: as the
 * start of a frame's length, it would mean a frame of 369 MB. Thread-safe.
 */
public final class TlsDetector {
    /** The additional heap that an idle connection uses with TLS. */
    public static final int CONNECTION_BYTES = 8 * 1024;

    /** The content type in the first byte of a TLS handshake record. */
    private static final int TLS_HANDSHAKE = 22;

    private final ServerTls tls;
    private final List<String> protocols;
    private final LongSupplier clockMs;
    private final Consumer<String> rejections;
    private final TlsInitializer initializer;
    private @Nullable ServerIdentity identity;
    private @Nullable SslContext context;

    /**
     * @param clockMs epoch milliseconds
     * @param executor runs work that is too slow for an event loop
     * @param rejections receives the reason when a client is rejected
     */
    public TlsDetector(ServerTls tls, LongSupplier clockMs, Executor executor, Consumer<String> rejections) {
        this(tls, List.of(), clockMs, executor, rejections);
    }

    /**
     * Creates a detector for ports that negotiate the protocol with ALPN.
     *
     * @param protocols the ALPN names in order of preference
     */
    public TlsDetector(
            ServerTls tls,
            List<String> protocols,
            LongSupplier clockMs,
            Executor executor,
            Consumer<String> rejections) {
        this.tls = tls;
        this.protocols = List.copyOf(protocols);
        this.clockMs = clockMs;
        this.rejections = rejections;
        this.initializer = new TlsInitializer(this::context, executor);
        if (tls.isRequired()) {
            initializer.begin();
        }
    }

    /** Returns the first handler of a new connection's pipeline; it removes itself after the first byte. */
    public ChannelHandler newHandler() {
        return newHandler(false, channel -> true);
    }

    /**
     * Like {@link #newHandler()}, for a port that charges TLS to a memory budget.
     *
     * @param isLoopback whether the client may use plain text although TLS is required
     * @param admitsTls called before a handshake; false closes the connection
     */
    public ChannelHandler newHandler(boolean isLoopback, Predicate<Channel> admitsTls) {
        return new FirstByte(tls.isRequired() && !isLoopback, admitsTls);
    }

    private synchronized SslContext context() {
        ServerIdentity now = tls.identity(clockMs.getAsLong());
        SslContext cached = context;
        if (cached == null || !now.equals(identity)) {
            cached = createContext(now);
            context = cached;
            identity = now;
        }
        return cached;
    }

    private SslContext createContext(ServerIdentity identity) {
        SslContextBuilder builder = SslContextBuilder.forServer(identity.keyManager())
                .sslProvider(SslProvider.JDK)
                .protocols("TLSv1.3", "TLSv1.2");
        if (!protocols.isEmpty()) {
            builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                    Protocol.ALPN,
                    SelectorFailureBehavior.NO_ADVERTISE,
                    SelectedListenerFailureBehavior.ACCEPT,
                    protocols));
        }
        tls.clientAuth().configure(builder, identity);
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new IllegalStateException("Failed to create the TLS context: " + e.getMessage(), e);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the result of close() is irrelevant
    private final class FirstByte extends ByteToMessageDecoder {
        private final boolean isTlsRequired;
        private final Predicate<Channel> admitsTls;

        FirstByte(boolean isTlsRequired, Predicate<Channel> admitsTls) {
            this.admitsTls = admitsTls;
            this.isTlsRequired = isTlsRequired;
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            Channel channel = ctx.channel();
            if (in.getUnsignedByte(in.readerIndex()) == TLS_HANDSHAKE) {
                if (!initializer.ensureReady(ctx)) {
                    return;
                }
                if (!admitsTls.test(channel)) {
                    in.skipBytes(in.readableBytes());
                    ctx.close();
                    return;
                }
                ctx.pipeline().addAfter(ctx.name(), null, context().newHandler(channel.alloc()));
            } else if (isTlsRequired) {
                rejections.accept("Closed " + channel.remoteAddress()
                        + ": plain-text connection rejected, because tls.required is set");
                in.skipBytes(in.readableBytes());
                ctx.close();
                return;
            }
            ctx.pipeline().remove(this);
        }
    }
}
