package io.ternmq.tls;

import io.ternmq.pem.Pem;
import io.ternmq.pem.PemIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The PEM files of the TLS configuration.
 *
 * @param certificates the server's certificate, followed by its issuers
 * @param key the private key, without a password
 * @param clientAuthorities the CAs accepted for client certificates; empty if clients need none
 */
public record TlsFiles(Path certificates, Path key, Optional<Path> clientAuthorities) {

    /** @throws IllegalArgumentException naming the files, if they are unreadable or do not match */
    ServerIdentity read() {
        try {
            PemIdentity files = PemIdentity.read(certificates, key);
            List<X509Certificate> authorities =
                    clientAuthorities.isPresent() ? Pem.certificates(clientAuthorities.get()) : List.of();
            return new ServerIdentity(files.chain(), files.key(), authorities);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "certificate " + certificates + ", key " + key
                            + clientAuthorities
                                    .map(file -> ", client authorities " + file)
                                    .orElse("")
                            + " (expected: matching PEM files, the key without a password): "
                            + e.getMessage(),
                    e);
        }
    }

    /** Returns the files' modification times and sizes, to detect changes. */
    List<Object> state() throws IOException {
        List<Path> files = Stream.concat(Stream.of(certificates, key), clientAuthorities.stream())
                .toList();
        List<Object> state = new ArrayList<>();
        for (Path file : files) {
            state.add(Files.getLastModifiedTime(file));
            state.add(Files.size(file));
        }
        return state;
    }
}
