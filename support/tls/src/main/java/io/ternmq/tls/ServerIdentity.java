package io.ternmq.tls;

import io.ternmq.pem.PemIdentity;
import io.ternmq.pem.PresentedIdentity;
import io.ternmq.pki.SelfSigned;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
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

    /** Generates a key and its certificate, which is enough for clients that do not verify it, such as RocketMQ's. */
    static ServerIdentity selfSigned(long nowMs) throws GeneralSecurityException {
        return selfSigned(nowMs, key -> List.of(SelfSigned.HOST));
    }

    /** @param commonNames returns the subject's common names for the generated key */
    static ServerIdentity selfSigned(long nowMs, Function<PublicKey, List<String>> commonNames)
            throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        KeyPair keys = generator.generateKeyPair();
        X509Certificate certificate =
                SelfSigned.certificate(keys, commonNames.apply(keys.getPublic()), Instant.ofEpochMilli(nowMs));
        return new ServerIdentity(List.of(certificate), keys.getPrivate(), List.of());
    }

    PemIdentity own() {
        return new PemIdentity(chain, key);
    }

    public KeyManager keyManager() {
        return new PresentedIdentity(this::own);
    }
}
