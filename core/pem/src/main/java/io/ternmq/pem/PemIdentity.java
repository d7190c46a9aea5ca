package io.ternmq.pem;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A certificate chain and its private key.
 *
 * @param chain the owner's certificate, its issuers in order, and then the file's other certificates, such as a
 *     cross-signed one that some peers need
 */
public record PemIdentity(List<X509Certificate> chain, PrivateKey key) {

    /** Reads files whose key has no password; see {@link IdentityFiles#read}. */
    public static PemIdentity read(Path certificates, Path key) throws IOException, GeneralSecurityException {
        return new IdentityFiles(certificates, key, Optional.empty(), Set.of()).read();
    }

    /** @param certificates in any order */
    static PemIdentity of(X509Certificate own, List<X509Certificate> certificates, PrivateKey key) {
        return new PemIdentity(
                Stream.concat(path(own, certificates).stream(), certificates.stream())
                        .distinct()
                        .toList(),
                key);
    }

    /** Returns the chain without the certificates that are not its issuers. The JDK's key stores accept only this. */
    public List<X509Certificate> path() {
        return path(chain.get(0), chain);
    }

    /** Returns the certificate that issued the owner's, unless it is a root, which peers have themselves. */
    Optional<X509Certificate> intermediate() {
        return path().stream().skip(1).findFirst().filter(issuer -> !hasIssued(issuer, issuer));
    }

    private static List<X509Certificate> path(X509Certificate own, List<X509Certificate> certificates) {
        List<X509Certificate> path = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(own);
        while (next.isPresent()) {
            X509Certificate last = next.get();
            path.add(last);
            next = certificates.stream()
                    .filter(other -> !path.contains(other) && hasIssued(other, last) && !hasIssued(last, last))
                    .min(Comparator.comparing(issuer -> Pem.invalidity(issuer).isPresent()));
        }
        return path;
    }

    static boolean hasIssued(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return chain.get(0).getSubjectX500Principal().getName();
    }
}
