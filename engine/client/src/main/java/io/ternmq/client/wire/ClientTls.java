package io.ternmq.client.wire;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.ternmq.Tls;
import io.ternmq.pem.ClientFiles;
import io.ternmq.pem.ClientFiles.OnMismatch;
import io.ternmq.pem.PemIdentity;
import io.ternmq.pem.Reloading;
import io.ternmq.pem.TlsCredentials;
import io.ternmq.protocol.remoting.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the TLS handlers of client connections, from the latest usable files. Thread-safe. */
final class ClientTls {

    private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

    private final ClientFiles<SslContext> contexts;

    /** @throws IllegalArgumentException if a file is missing or invalid */
    ClientTls(Tls tls) {
        try {
            this.contexts = new ClientFiles<>(
                    tls.trusted(),
                    tls.certificate(),
                    tls.key(),
                    OnMismatch.WARN, // an application that started with release 0.3 must still start
                    credentials -> newContext(credentials, tls.verifiesHost()),
                    new Reloading.Log(LOG::info, LOG::warn));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            List<Path> files = Stream.of(tls.trusted(), tls.certificate(), tls.key())
                    .flatMap(Optional::stream)
                    .toList();
            throw new IllegalArgumentException("tls: " + files + " (expected: PEM files): " + e.getMessage(), e);
        }
    }

    private static SslContext newContext(TlsCredentials credentials, boolean verifiesHost) throws SSLException {
        SslContextBuilder builder =
                SslContextBuilder.forClient().endpointIdentificationAlgorithm(verifiesHost ? "HTTPS" : null);
        if (!credentials.authorities().isEmpty()) {
            builder.trustManager(credentials.authorities());
        }
        PemIdentity own = credentials.identity();
        if (own != null) {
            builder.keyManager(own.key(), own.path());
        }
        return builder.build();
    }

    ChannelHandler handler(ByteBufAllocator allocator, HostPort address, int timeoutMs) {
        SslHandler handler = contexts.context().newHandler(allocator, address.host(), address.port());
        handler.setHandshakeTimeoutMillis(timeoutMs);
        return handler;
    }
}
