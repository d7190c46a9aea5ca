package io.ternmq.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ternmq.admin.text.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Mutual TLS between processes that share a secret. Each generates a key pair and a self-signed certificate, whose
 * common name is an HMAC of the public key under the secret. The handshake proves that a peer has the private key, and
 * the HMAC that the key's owner has the secret. Host names and expiry play no part.
 *
 * <p>With two secrets, a certificate has a common name for each, and one match is enough. Thread-safe.
 */
public final class SharedSecretTls extends X509ExtendedTrustManager {
    /** A certificate is shown to every caller, who could use it to guess a short secret offline. */
    private static final int SECRET_CHARS_MIN = 32;

    private static final int SECRETS_MAX = 2;
    private static final int FILE_BYTES_MAX = 4_096;
    private static final String HMAC = "HmacSHA256";
    private static final String PURPOSE = "TernMQ node certificate 1";

    private final List<String> secrets;

    private SharedSecretTls(List<String> secrets) {
        this.secrets = secrets;
    }

    /**
     * Reads a file with a secret on each line. Blank lines and lines that start with {@code #} are skipped.
     *
     * @throws GeneralSecurityException if the content is invalid; the message does not quote it
     */
    public static SharedSecretTls read(Path file) throws IOException, GeneralSecurityException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(FILE_BYTES_MAX + 1);
        }
        if (bytes.length > FILE_BYTES_MAX) {
            throw new GeneralSecurityException("too large (expected: at most " + FILE_BYTES_MAX + " bytes)");
        }
        List<String> secrets = TextFile.decodeAscii(bytes)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
        if (secrets.isEmpty() || secrets.size() > SECRETS_MAX) {
            throw new GeneralSecurityException(secrets.size() + " secrets (expected: one, or two during a rotation)");
        }
        for (String secret : secrets) {
            if (secret.length() < SECRET_CHARS_MIN || !secret.matches("\\p{Graph}+")) {
                throw new GeneralSecurityException(
                        "a line of " + secret.length() + " characters (expected: at least " + SECRET_CHARS_MIN
                                + " random ASCII characters without spaces, as from 'openssl rand -base64 32')");
            }
        }
        return new SharedSecretTls(secrets);
    }

    /** Generates a key pair and its certificate, which stay in memory. */
    public KeyManager newKeyManager() throws IOException, GeneralSecurityException {
        ServerIdentity own = ServerIdentity.selfSigned(0, this::proofs);
        char[] noPassword = {};
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("node", own.key(), noPassword, own.chain().toArray(X509Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, noPassword);
        return factory.getKeyManagers()[0];
    }

    private List<String> proofs(PublicKey key) {
        return secrets.stream().map(secret -> proof(secret, key)).toList();
    }

    private static String proof(String secret, PublicKey key) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(secret.getBytes(US_ASCII), HMAC));
            mac.update(PURPOSE.getBytes(US_ASCII));
            return HexFormat.of().formatHex(mac.doFinal(key.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Every JDK has " + HMAC, e);
        }
    }

    private void check(X509Certificate[] chain) throws CertificateException {
        for (String proof : proofs(chain[0].getPublicKey())) {
            byte[] expected = ("CN=" + proof).getBytes(US_ASCII);
            for (String name : chain[0].getSubjectX500Principal().getName().split(",", SECRETS_MAX)) {
                if (MessageDigest.isEqual(expected, name.getBytes(US_ASCII))) {
                    return;
                }
            }
        }
        throw new CertificateException("the peer has another cluster secret, or none");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
