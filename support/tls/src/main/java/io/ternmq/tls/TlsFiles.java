package io.ternmq.tls;

import io.ternmq.pem.AuthorityFile;
import io.ternmq.pem.IdentityFiles;
import io.ternmq.pem.KeyPasswords;
import io.ternmq.pem.Reloading;
import io.ternmq.pem.Usage;
import io.ternmq.pki.EncryptedKeys;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a server's or a node's TLS configuration.
 *
 * @param certificates the own certificate and its issuers
 * @param clientAuthorities the CAs accepted for client certificates; empty if clients need none
 * @param passwords the passwords to try on an encrypted key, one on each line
 */
public record TlsFiles(Path certificates, Path key, Optional<Path> clientAuthorities, Optional<Path> passwords) {
    private static final Logger LOG = LoggerFactory.getLogger(TlsFiles.class);

    static final Reloading.Log RENEWALS = new Reloading.Log(LOG::info, LOG::warn);

    public TlsFiles(Path certificates, Path key, Optional<Path> clientAuthorities) {
        this(certificates, key, clientAuthorities, Optional.empty());
    }

    IdentityFiles identity(Set<Usage> usages) {
        return identity(usages, Set.of());
    }

    IdentityFiles identity(Set<Usage> usages, Set<String> hosts) {
        return new IdentityFiles(
                certificates,
                key,
                passwords.map(file -> new KeyPasswords(file, EncryptedKeys::decrypt)),
                usages,
                hosts);
    }

    Optional<AuthorityFile> authorities(Set<Usage> usages) {
        return clientAuthorities.map(file -> new AuthorityFile(file, usages));
    }

    IllegalArgumentException unusable(Exception cause) {
        return new IllegalArgumentException(
                "certificate " + certificates + ", key " + key
                        + clientAuthorities
                                .map(file -> ", client authorities " + file)
                                .orElse("")
                        + " (expected: matching PEM files): " + cause.getMessage(),
                cause);
    }
}
