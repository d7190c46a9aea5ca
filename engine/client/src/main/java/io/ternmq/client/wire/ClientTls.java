package io.ternmq.client.wire;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.ternmq.Tls;
import io.ternmq.protocol.remoting.HostPort;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Creates the TLS handlers of client connections. Thread-safe. */
final class ClientTls {

    private final SslContext context;

    /** @throws IllegalArgumentException if a file is missing or invalid */
    ClientTls(Tls tls) {
        Stream.of(tls.trusted(), tls.certificate(), tls.key())
                .flatMap(Optional::stream)
                .forEach(ClientTls::requireReadable);
        try {
            SslContextBuilder builder =
                    SslContextBuilder.forClient().endpointIdentificationAlgorithm(tls.verifiesHost() ? "HTTPS" : null);
            tls.trusted().ifPresent(pem -> builder.trustManager(normalized(pem)));
            Optional<Path> key = tls.key();
            if (tls.certificate().isPresent() && key.isPresent()) {
                builder.keyManager(normalized(tls.certificate().get()), normalized(key.get()));
            }
            this.context = builder.build();
        } catch (SSLException | IllegalArgumentException | UncheckedIOException e) {
            throw new IllegalArgumentException(
                    "tls: " + tls + " cannot be used (expected: certificates and key in PEM)", e);
        }
    }

    /** Removes what Netty's PEM reader rejects: spaces at line ends, and the NUL bytes of UTF-16. */
    private static InputStream normalized(Path pem) {
        try {
            String text = Files.readString(pem, StandardCharsets.ISO_8859_1).replace("\0", "");
            String lines = text.lines().map(String::strip).collect(Collectors.joining("\n"));
            return new ByteArrayInputStream(lines.getBytes(StandardCharsets.ISO_8859_1));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static void requireReadable(Path pem) {
        if (!Files.isReadable(pem)) {
            throw new IllegalArgumentException("tls: no file '" + pem + "' that can be read (expected: one in PEM)");
        }
    }

    ChannelHandler handler(ByteBufAllocator allocator, HostPort address, int timeoutMs) {
        SslHandler handler = context.newHandler(allocator, address.host(), address.port());
        handler.setHandshakeTimeoutMillis(timeoutMs);
        return handler;
    }
}
