package io.ternmq.pem;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads certificates. Each method throws {@link IOException} for an unreadable file and
 * {@link GeneralSecurityException} for an invalid one, naming the file.
 */
public final class Pem {
    /** OpenSSL's format of a certificate that is followed by the usages for which it is trusted or rejected. */
    private static final String TRUSTED = "TRUSTED CERTIFICATE";

    private static final Set<String> LABELS = Set.of("CERTIFICATE", "X509 CERTIFICATE", "PKCS7", TRUSTED);

    private Pem() {}

    /** Returns the certificates in the file, at least one. A file without PEM blocks is read as DER. */
    public static List<X509Certificate> certificates(Path file) throws IOException, GeneralSecurityException {
        return certificates(new PemFile(file), Set.of());
    }

    /** @param usages leaves out the certificates that the file marks as not trusted for one of these */
    static List<X509Certificate> certificates(PemFile file, Set<Usage> usages) throws CertificateException {
        if (file.isPkcs12()) {
            throw new CertificateException(
                    file.path() + " is a PKCS#12 trust store (expected: PEM or DER). Convert it with '"
                            + file.exportCommand() + "'");
        }
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> found = new ArrayList<>();
        try {
            for (byte[] encoded : file.blocks().isEmpty() ? List.of(file.bytes()) : decode(file, usages)) {
                factory.generateCertificates(new ByteArrayInputStream(encoded))
                        .forEach(certificate -> found.add((X509Certificate) certificate));
            }
        } catch (CertificateException | IllegalArgumentException malformed) {
            throw new CertificateException(
                    file.path() + " has an invalid certificate: " + malformed.getMessage(), malformed);
        }
        if (found.isEmpty()) {
            boolean isRejected =
                    file.blocks().stream().anyMatch(block -> block.label().equals(TRUSTED));
            throw new CertificateException(
                    file.path() + " has no certificate" + (isRejected ? " that is trusted for " + usages : ""));
        }
        return found.stream().distinct().toList();
    }

    private static List<byte[]> decode(PemFile file, Set<Usage> usages) {
        List<byte[]> decoded = new ArrayList<>();
        for (PemFile.Block block : file.blocks()) {
            if (block.label().equals(TRUSTED)) {
                Der both = Der.of(Der.SEQUENCE, block.decode());
                if (both.children().size() == 1 || usages.stream().allMatch(usage -> isTrusted(both.child(1), usage))) {
                    decoded.add(both.child(0).encoded());
                }
            } else if (LABELS.contains(block.label())) {
                decoded.add(block.decode());
            }
        }
        return decoded;
    }

    /** @param settings may hold a sequence of the trusted usages, and the rejected ones with the tag 0 */
    private static boolean isTrusted(Der settings, Usage usage) {
        return settings.children().stream().allMatch(list -> switch (list.tag()) {
            case Der.SEQUENCE -> usage.isIn(list);
            case Der.CONTEXT_0 -> !usage.isIn(list);
            default -> true;
        });
    }

    /** Returns a trust store with the file's certificates, for a client that verifies servers. */
    public static KeyStore trustStore(Path file) throws IOException, GeneralSecurityException {
        return trustStore(new AuthorityFile(file, Set.of(Usage.SERVER)).read());
    }

    public static KeyStore trustStore(List<X509Certificate> certificates) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (X509Certificate certificate : certificates) {
            store.setCertificateEntry("authority-" + store.size(), certificate);
        }
        return store;
    }

    /** Returns why the certificate is not valid now. Like every handshake, this goes by the computer's clock. */
    static Optional<String> invalidity(X509Certificate certificate) {
        String name = "the certificate " + certificate.getSubjectX500Principal().getName();
        try {
            certificate.checkValidity();
            return Optional.empty();
        } catch (CertificateExpiredException expired) {
            return Optional.of(name + " expired on " + certificate.getNotAfter().toInstant());
        } catch (CertificateNotYetValidException early) {
            return Optional.of(
                    name + " is not valid before " + certificate.getNotBefore().toInstant());
        }
    }
}
