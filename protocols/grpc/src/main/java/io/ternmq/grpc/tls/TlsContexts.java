package io.ternmq.grpc.tls;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.ternmq.tls.ServerIdentity;
import io.ternmq.tls.ServerTls;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Caches the server's TLS context for gRPC until the certificate changes. Thread-safe. */
public final class TlsContexts implements Supplier<SslContext> {
    private final ServerTls tls;
    private final EpochClock clock;
    private @Nullable ServerIdentity identity;
    private @Nullable SslContext context;

    public TlsContexts(ServerTls tls, EpochClock clock) {
        this.tls = tls;
        this.clock = clock;
    }

    @Override
    public synchronized SslContext get() {
        ServerIdentity current = tls.identity(clock.time());
        SslContext cached = context;
        if (cached == null || !current.equals(identity)) {
            cached = create(current);
            context = cached;
            identity = current;
        }
        return cached;
    }

    private SslContext create(ServerIdentity identity) {
        SslContextBuilder builder = SslContextBuilder.forServer(identity.keyManager());
        tls.clientAuth().configure(builder, identity);
        try {
            return GrpcSslContexts.configure(builder, SslProvider.JDK).build();
        } catch (SSLException e) {
            throw new IllegalStateException("Cannot initialize TLS: " + e.getMessage(), e);
        }
    }
}
