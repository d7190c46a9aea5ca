package io.ternmq;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The client's TLS settings. Each new connection uses the files as they are then, so a renewal needs no restart. If a
 * renewed file is expired, incomplete or does not match, the client logs a warning and keeps what it has.
 *
 * @param trusted a PEM file of trusted certificates; empty to use the JVM's trust store
 * @param certificate the client certificate in PEM, which requires {@code key}; empty for none
 * @param key the private key of {@code certificate}, in PEM
 * @param verifiesHost whether to verify the server's host name against its certificate
 */
public record Tls(Optional<Path> trusted, Optional<Path> certificate, Optional<Path> key, boolean verifiesHost) {

    /** Checks that the certificate and the key are either both present or both absent. */
    public Tls {
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException("certificate and key: one of them alone (expected: both or neither)");
        }
    }

    /**
     * Uses the JVM's trust store.
     *
     * @return settings for a server with a publicly trusted certificate
     */
    public static Tls defaults() {
        return new Tls(Optional.empty(), Optional.empty(), Optional.empty(), true);
    }

    /**
     * Trusts the given certificates.
     *
     * @param pem a PEM file with one or more certificates
     * @return settings for a server with a privately issued certificate
     */
    public static Tls trusting(Path pem) {
        return new Tls(Optional.of(pem), Optional.empty(), Optional.empty(), true);
    }
}
