package io.ternmq.tls;

import io.ternmq.pem.PemIdentity;
import io.ternmq.pem.PresentedIdentity;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;

/**
 * The server's TLS credentials and its requirements for client certificates.
 *
 * @param chain the certificate, followed by its issuers
 * @param clientAuthorities the CAs accepted for client certificates; empty if clients need none
 */
public record ServerIdentity(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> clientAuthorities) {

    ServerIdentity(PemIdentity own, List<X509Certificate> clientAuthorities) {
        this(own.chain(), own.key(), clientAuthorities);
    }

    PemIdentity own() {
        return new PemIdentity(chain, key);
    }

    public KeyManager keyManager() {
        return new PresentedIdentity(this::own);
    }
}
