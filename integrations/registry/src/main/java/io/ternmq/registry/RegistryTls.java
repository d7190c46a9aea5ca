package io.ternmq.registry;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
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

    private static final List<String> KEY_KINDS = List.of("EC", "RSA", "Ed25519");

    /**
     * Matches a PEM certificate block. A truncated block is matched up to the end of the file, so that it is reported
     * instead of skipped.
     */
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----.*?(-----END CERTIFICATE-----|\\z)", Pattern.DOTALL);

    /**
     * @param authorities the file of trusted certificates, or {@link #JAVA}; empty for plain text
     * @param certificate the client certificate file; may be empty
     * @param key its private key file, in unencrypted PKCS#8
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
            KeyStore trusted = authorities.equals(JAVA) ? null : trustStore(Path.of(authorities));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(own == null ? null : keyManagers(own, password), trustManagers(trusted), null);
            return new RegistryTls(context, trusted, own, password);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException(
                    RegistryAccess.PREFIX + "tls-*: cannot be used (expected: files in PEM): " + e, e);
        }
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "RegistryTls";
    }

    private static KeyStore trustStore(Path authorities) throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        int count = 0;
        for (Certificate each : certificates(authorities)) {
            store.setCertificateEntry("authority-" + count++, each);
        }
        return store;
    }

    private static TrustManager[] trustManagers(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    private static KeyStore keyStore(Path certificate, Path key, String password)
            throws GeneralSecurityException, IOException {
        PrivateKey privateKey = privateKey(key);
        Certificate[] chain = certificates(certificate).toArray(Certificate[]::new);
        if (!isPair(privateKey, chain[0].getPublicKey())) {
            throw new IllegalArgumentException(RegistryAccess.TLS_KEY + ": '" + key
                    + "' is another key (expected: the key of the first certificate in '" + certificate + "')");
        }
        KeyStore store = emptyStore();
        store.setKeyEntry("own", privateKey, password.toCharArray(), chain);
        return store;
    }

    private static boolean isPair(PrivateKey privateKey, PublicKey publicKey) throws GeneralSecurityException {
        String algorithm = switch (privateKey.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> privateKey.getAlgorithm();
        };
        Signature signer = Signature.getInstance(algorithm);
        signer.initSign(privateKey);
        signer.update((byte) 1);
        byte[] signature = signer.sign();
        try {
            Signature verifier = Signature.getInstance(algorithm);
            verifier.initVerify(publicKey);
            verifier.update((byte) 1);
            return verifier.verify(signature);
        } catch (InvalidKeyException | SignatureException otherAlgorithmOrSize) {
            return false;
        }
    }

    private static KeyManager[] keyManagers(KeyStore store, String password) throws GeneralSecurityException {
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, password.toCharArray());
        return factory.getKeyManagers();
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static Collection<? extends Certificate> certificates(Path file)
            throws GeneralSecurityException, IOException {
        try {
            List<Certificate> found = new ArrayList<>();
            for (byte[] block : certificateBlocks(file)) {
                found.addAll(
                        CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(block)));
            }
            if (found.isEmpty()) {
                throw new IOException(file + " has no certificate");
            }
            return found;
        } catch (CertificateException e) {
            throw new IOException(file + " has no readable certificate: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the file's certificate blocks, skipping other content such as a private key or a byte order mark. Each is
     * parsed separately, because newer JDKs ignore a malformed block that follows a valid one.
     */
    private static List<byte[]> certificateBlocks(Path file) throws IOException {
        List<byte[]> blocks = CERTIFICATE
                .matcher(ascii(file))
                .results()
                .map(block -> block.group().getBytes(StandardCharsets.ISO_8859_1))
                .toList();
        // A file without PEM blocks may be in DER or PKCS#7 format.
        return blocks.isEmpty() ? List.of(Files.readAllBytes(file)) : blocks;
    }

    /**
     * Reads a PEM file as text. PEM blocks are ASCII, so dropping the NUL bytes also decodes a file that is in UTF-16.
     */
    private static String ascii(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1).replace("\0", "");
    }

    /** The PEM header does not name the key algorithm, so each one is tried. */
    private static PrivateKey privateKey(Path file) throws GeneralSecurityException, IOException {
        String pem = ascii(file);
        if (!pem.contains("-----BEGIN PRIVATE KEY-----")) {
            throw new IOException(file + " has no private key in PKCS#8 without a password");
        }
        String text = pem.replaceAll("(?s).*-----BEGIN PRIVATE KEY-----|-----END.*", "");
        PKCS8EncodedKeySpec encoded;
        try {
            encoded = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(text));
        } catch (IllegalArgumentException noBase64) {
            throw new IOException(file + " has no private key in PKCS#8 without a password", noBase64);
        }
        InvalidKeySpecException failure = new InvalidKeySpecException(file + " has no private key that is known");
        for (String kind : KEY_KINDS) {
            try {
                return KeyFactory.getInstance(kind).generatePrivate(encoded);
            } catch (InvalidKeySpecException another) {
                failure.addSuppressed(another);
            }
        }
        throw failure;
    }
}
