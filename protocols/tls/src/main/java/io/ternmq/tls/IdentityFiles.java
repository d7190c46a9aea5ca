package io.ternmq.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A certificate chain and its private key, read from PEM files.
 *
 * @param chain the server's certificate, followed by its issuers
 */
record IdentityFiles(List<X509Certificate> chain, PrivateKey key) {
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");

    private static final Pattern OTHER_KEY = Pattern.compile("-----BEGIN ([A-Z]+ PRIVATE KEY)-----");
    /** Also matches a truncated block up to the end of the file, so that it is reported instead of skipped. */
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----.*?(-----END CERTIFICATE-----|\\z)", Pattern.DOTALL);

    private static final byte[] PROBE = "probe".getBytes(StandardCharsets.US_ASCII);

    /**
     * Reads both files and checks that the key matches the certificate. Without this check, a mismatch would only show
     * up as failing handshakes.
     *
     * @throws IOException if a file cannot be read
     * @throws GeneralSecurityException if a file is invalid or the key does not match
     */
    static IdentityFiles read(Path certificates, Path key) throws IOException, GeneralSecurityException {
        List<X509Certificate> chain = certificates(certificates);
        String algorithm = chain.get(0).getPublicKey().getAlgorithm();
        IdentityFiles read = new IdentityFiles(chain, key(ascii(key), algorithm));
        if (!read.keyMatchesCertificate(algorithm)) {
            throw new GeneralSecurityException("the key does not match the certificate");
        }
        return read;
    }

    /** Returns the certificates in the file, at least one. */
    static List<X509Certificate> certificates(Path file) throws IOException, GeneralSecurityException {
        List<X509Certificate> found = new ArrayList<>();
        try {
            for (byte[] block : certificateBlocks(file)) {
                CertificateFactory.getInstance("X.509")
                        .generateCertificates(new ByteArrayInputStream(block))
                        .forEach(certificate -> found.add((X509Certificate) certificate));
            }
        } catch (CertificateException malformed) {
            throw new CertificateException(
                    "no valid certificate in " + file + ": " + malformed.getMessage(), malformed);
        }
        if (found.isEmpty()) {
            throw new GeneralSecurityException("no certificate in " + file);
        }
        return found;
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

    private static PrivateKey key(String text, String algorithm) throws GeneralSecurityException {
        Matcher found = KEY.matcher(text);
        if (!found.find()) {
            Matcher other = OTHER_KEY.matcher(text);
            throw new GeneralSecurityException(
                    other.find()
                            ? "the key file has '" + other.group(1)
                                    + "'; convert it with: openssl pkcs8 -topk8 -nocrypt -in FILE"
                            : "no private key in PKCS#8 without a password");
        }
        byte[] content = Base64.getMimeDecoder().decode(found.group(1));
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(content));
    }

    private boolean keyMatchesCertificate(String algorithm) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (algorithm) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> algorithm;
                });
        signature.initSign(key);
        signature.update(PROBE);
        byte[] signed = signature.sign();
        signature.initVerify(chain.get(0));
        signature.update(PROBE);
        return signature.verify(signed);
    }
}
