package io.ternmq.pem;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads PEM files, which may be in UTF-16, indented, or contain other text between their blocks. Each method throws
 * {@link IOException} for an unreadable file and {@link GeneralSecurityException} for an invalid one, naming the file.
 */
public final class Pem {

    private static final String BEGIN = "-----BEGIN";
    private static final Pattern END = Pattern.compile("-----END [^-]+-----");
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----.*?(-----END CERTIFICATE-----|\\z)", Pattern.DOTALL);
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");
    private static final Pattern OTHER_KEY = Pattern.compile("-----BEGIN ([A-Z]+ PRIVATE KEY)-----");

    private Pem() {}

    /** Returns the content in the strict form that libraries expect, after checking that no block is truncated. */
    public static InputStream normalized(Path file) throws IOException, GeneralSecurityException {
        return new ByteArrayInputStream(text(file).getBytes(ISO_8859_1));
    }

    /** Returns the certificates in the file, at least one. A file without PEM certificates is read as DER or PKCS#7. */
    public static List<X509Certificate> certificates(Path file) throws IOException, GeneralSecurityException {
        List<byte[]> blocks = CERTIFICATE
                .matcher(text(file))
                .results()
                .map(block -> block.group().getBytes(ISO_8859_1))
                .toList();
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> found = new ArrayList<>();
        try {
            // One at a time, because newer JDKs ignore a malformed block that follows a valid one.
            for (byte[] block : blocks.isEmpty() ? List.of(bytes(file)) : blocks) {
                factory.generateCertificates(new ByteArrayInputStream(block))
                        .forEach(certificate -> found.add((X509Certificate) certificate));
            }
        } catch (CertificateException malformed) {
            throw new CertificateException(file + " has an invalid certificate: " + malformed.getMessage(), malformed);
        }
        if (found.isEmpty()) {
            throw new CertificateException(file + " has no certificate");
        }
        return found;
    }

    /** Returns a trust store with the file's certificates. */
    public static KeyStore trustStore(Path file) throws IOException, GeneralSecurityException {
        return trustStore(certificates(file));
    }

    public static KeyStore trustStore(List<X509Certificate> certificates) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (X509Certificate certificate : certificates) {
            store.setCertificateEntry("authority-" + store.size(), certificate);
        }
        return store;
    }

    /** @param algorithm the certificate's key algorithm, because the PEM header does not name it */
    static PrivateKey privateKey(Path file, String algorithm) throws IOException, GeneralSecurityException {
        String text = text(file);
        Matcher key = KEY.matcher(text);
        if (!key.find()) {
            Matcher other = OTHER_KEY.matcher(text);
            throw new InvalidKeySpecException(file + " has no private key in PKCS#8, PKCS#1 or SEC 1 without a password"
                    + (other.find()
                            ? ". It has '" + other.group(1)
                                    + "'; convert it with: openssl pkcs8 -topk8 -nocrypt -in FILE"
                            : ""));
        }
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(key.group(1));
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (GeneralSecurityException | IllegalArgumentException invalid) {
            throw new InvalidKeySpecException(
                    file + " has no private key of the certificate's type, " + algorithm, invalid);
        }
    }

    private static String text(Path file) throws IOException, GeneralSecurityException {
        // PEM blocks are ASCII, so dropping the NUL bytes decodes UTF-16.
        String text = new String(bytes(file), ISO_8859_1)
                .replace("\0", "")
                .lines()
                .map(String::strip)
                .map(line -> line.startsWith("#") ? "" : line)
                .collect(Collectors.joining("\n"));
        int begin = text.indexOf(BEGIN);
        while (begin >= 0) {
            int next = text.indexOf(BEGIN, begin + 1);
            if (!END.matcher(text)
                    .region(begin, next < 0 ? text.length() : next)
                    .find()) {
                long line = text.substring(0, begin + 1).lines().count();
                throw new GeneralSecurityException(
                        file + " is truncated: the block on line " + line + " has no END line");
            }
            begin = next;
        }
        return Pkcs8.convert(text);
    }

    private static byte[] bytes(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (IOException unreadable) {
            throw new IOException("cannot read '" + file + "': " + unreadable, unreadable);
        }
    }
}
