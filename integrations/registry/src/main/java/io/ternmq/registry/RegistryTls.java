package io.ternmq.registry;

import io.ternmq.pem.Pem;
import io.ternmq.pem.PemIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.UUID;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The TLS context for a registry, read from PEM files.
 *
 * @param trusted null for the JVM's trust store
 * @param own the client's key and certificate; null for none
 * @param password random; protects the key in {@code own}
 */
record RegistryTls(
        SSLContext context,
        @Nullable KeyStore trusted,
        @Nullable KeyStore own,
        String password) {

    /** Used instead of a file name to select the JVM's trust store. */
    static final String JAVA = "java";

    /**
     * @param authorities the file of trusted certificates, or {@link #JAVA}; empty for plain text
     * @param certificate the client certificate file; may be empty
     * @param key its private key file, unencrypted
     * @return null for plain text
     * @throws IllegalArgumentException if a file is unusable or its counterpart is missing
     */
    static @Nullable RegistryTls of(String authorities, String certificate, String key) {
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
            String password = UUID.randomUUID().toString();
            KeyStore own = certificate.isEmpty() ? null : keyStore(Path.of(certificate), Path.of(key), password);
            KeyStore trusted = authorities.equals(JAVA) ? null : Pem.trustStore(Path.of(authorities));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(own == null ? null : keyManagers(own, password), trustManagers(trusted), null);
            return new RegistryTls(context, trusted, own, password);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException(
                    RegistryAccess.PREFIX + "tls-*: cannot be used (expected: files in PEM): " + e.getMessage(), e);
        }
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "RegistryTls";
    }

    private static TrustManager[] trustManagers(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    private static KeyStore keyStore(Path certificate, Path key, String password)
            throws GeneralSecurityException, IOException {
        PemIdentity identity;
        try {
            identity = PemIdentity.read(certificate, key);
        } catch (GeneralSecurityException invalid) {
            throw new IllegalArgumentException(
                    RegistryAccess.TLS_CERTIFICATE + ": '" + certificate + "', " + RegistryAccess.TLS_KEY + ": '" + key
                            + "' (expected: matching PEM files): " + invalid.getMessage(),
                    invalid);
        }
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(
                "own", identity.key(), password.toCharArray(), identity.chain().toArray(Certificate[]::new));
        return store;
    }

    private static KeyManager[] keyManagers(KeyStore store, String password) throws GeneralSecurityException {
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, password.toCharArray());
        return factory.getKeyManagers();
    }
}
