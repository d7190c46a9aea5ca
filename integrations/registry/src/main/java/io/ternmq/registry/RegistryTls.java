package io.ternmq.registry;

import io.ternmq.pem.ClientFiles;
import io.ternmq.pem.ClientFiles.OnMismatch;
import io.ternmq.pem.Pem;
import io.ternmq.pem.PemIdentity;
import io.ternmq.pem.Reloading;
import io.ternmq.pem.TlsCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context for a registry, with the content that its files had at one time.
 *
 * @param trusted null for the JVM's trust store
 * @param own the client's key and certificate; null for none
 */
record RegistryTls(
        SSLContext context,
        @Nullable KeyStore trusted,
        @Nullable KeyStore own) {

    private static final Logger LOG = LoggerFactory.getLogger(RegistryTls.class);

    /** Protects the key in the files for ZooKeeper, whose client reads it only once. It is never stored. */
    static final String PASSWORD = UUID.randomUUID().toString();

    /** Used instead of a file name to select the JVM's trust store. */
    static final String JAVA = "java";

    /**
     * @param authorities the file of trusted certificates, or {@link #JAVA}; empty for plain text
     * @param certificate the client certificate file; may be empty
     * @param key its private key file, unencrypted
     * @return null for plain text
     * @throws IllegalArgumentException if a file is unusable or its counterpart is missing
     */
    static @Nullable ClientFiles<RegistryTls> of(String authorities, String certificate, String key) {
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new IllegalArgumentException(RegistryAccess.TLS_CERTIFICATE + ", " + RegistryAccess.TLS_KEY
                    + ": one of them alone (expected: both or neither)");
        }
        if (authorities.isEmpty()) {
            if (!certificate.isEmpty()) {
                throw new IllegalArgumentException(RegistryAccess.TLS_CERTIFICATE + ": '" + certificate + "' without "
                        + RegistryAccess.TLS_AUTHORITIES + " (expected: both)");
            }
            return null;
        }
        try {
            return new ClientFiles<>(
                    path(authorities.equals(JAVA) ? "" : authorities),
                    path(certificate),
                    path(key),
                    OnMismatch.REJECT,
                    RegistryTls::of,
                    new Reloading.Log(LOG::info, LOG::warn));
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException(
                    RegistryAccess.TLS_AUTHORITIES + ", " + RegistryAccess.TLS_CERTIFICATE + ", "
                            + RegistryAccess.TLS_KEY + " (expected: matching PEM files): " + e.getMessage(),
                    e);
        }
    }

    private static Optional<Path> path(String file) {
        return file.isEmpty() ? Optional.empty() : Optional.of(Path.of(file));
    }

    private static RegistryTls of(TlsCredentials credentials) throws GeneralSecurityException, IOException {
        PemIdentity identity = credentials.identity();
        KeyStore own = identity == null ? null : keyStore(identity);
        KeyStore trusted = credentials.authorities().isEmpty() ? null : Pem.trustStore(credentials.authorities());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own == null ? null : keyManagers(own), trustManagers(trusted), null);
        return new RegistryTls(context, trusted, own);
    }

    private static TrustManager[] trustManagers(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    private static KeyStore keyStore(PemIdentity identity) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(
                "own", identity.key(), PASSWORD.toCharArray(), identity.path().toArray(Certificate[]::new));
        return store;
    }

    private static KeyManager[] keyManagers(KeyStore store) throws GeneralSecurityException {
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, PASSWORD.toCharArray());
        return factory.getKeyManagers();
    }
}
