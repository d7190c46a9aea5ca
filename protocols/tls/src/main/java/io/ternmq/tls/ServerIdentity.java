package io.ternmq.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The server's TLS credentials and its requirements for client certificates.
 *
 * @param chain the certificate, followed by its issuers
 * @param clientAuthorities the CAs accepted for client certificates; empty if clients need none
 */
public record ServerIdentity(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> clientAuthorities) {}
