package io.ternmq.client.wire;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.ternmq.Tls;
import io.ternmq.pem.Pem;
import io.ternmq.protocol.remoting.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Creates the TLS handlers of client connections. Thread-safe. */
final class ClientTls {

    private final SslContext context;

    /** @throws IllegalArgumentException if a file is missing or invalid */
    ClientTls(Tls tls) {
        try {
            SslContextBuilder builder =
                    SslContextBuilder.forClient().endpointIdentificationAlgorithm(tls.verifiesHost() ? "HTTPS" : null);
            if (tls.trusted().isPresent()) {
                builder.trustManager(Pem.normalized(tls.trusted().get()));
            }
            if (tls.certificate().isPresent() && tls.key().isPresent()) {
                builder.keyManager(
                        Pem.normalized(tls.certificate().get()),
                        Pem.normalized(tls.key().get()));
            }
            this.context = builder.build();
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            List<Path> files = Stream.of(tls.trusted(), tls.certificate(), tls.key())
                    .flatMap(Optional::stream)
                    .toList();
            throw new IllegalArgumentException("tls: " + files + " (expected: PEM files): " + e.getMessage(), e);
        }
    }

    ChannelHandler handler(ByteBufAllocator allocator, HostPort address, int timeoutMs) {
        SslHandler handler = context.newHandler(allocator, address.host(), address.port());
        handler.setHandshakeTimeoutMillis(timeoutMs);
        return handler;
    }
}
